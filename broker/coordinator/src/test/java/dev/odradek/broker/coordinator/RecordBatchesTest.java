package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordBatchesTest {
    private static final int BATCH_ESTIMATE_BYTES = 128;
    private static final int RECORD_ESTIMATE_BYTES = 32;
    private static final GroupMetadataKey KEY = new GroupMetadataKey();

    private final MemoryLog log = new MemoryLog(0, 0);
    private final RecordBatches batches =
            new RecordBatches("topic", log, Codec.NONE, new SimClock());

    @ParameterizedTest
    @CsvSource({"0, true, 2", "1, false, 1"})
    void fillsABatchUpToItsEstimatedSize(int missingBytes, boolean surelyFits, int firstBatchEnd) {
        List<EncodedRecord> records = List.of(estimatedAt(100), estimatedAt(100));
        log.maxBatchBytes(BATCH_ESTIMATE_BYTES + 200 - missingBytes);

        assertThat(batches.surelyFits(records)).isEqualTo(surelyFits);
        assertThat(batches.batchEnd(records, 0, index -> index + 1)).isEqualTo(firstBatchEnd);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void admitsRecordsUpToTheirCompressedSize(int missingBytes, boolean isAdmitted) {
        List<EncodedRecord> records = List.of(estimatedAt(100_000));
        log.codec(Codec.of(Compression.LZ4));
        log.maxBatchBytes(batches.build(records, null).readableBytes() - missingBytes);

        assertThat(batches.admits(KEY, records)).isEqualTo(isAdmitted);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void rejectsRecordsThatTheLogCleanerCouldNotDecompress(int excessBytes, boolean isAdmitted) {
        log.codec(Codec.of(Compression.LZ4));
        int mebibyte = 1 << 20;
        var records = new ArrayList<>(Collections.nCopies(63, estimatedAt(mebibyte)));
        records.add(estimatedAt(mebibyte - BATCH_ESTIMATE_BYTES + excessBytes));

        assertThat(batches.admits(KEY, records)).isEqualTo(isAdmitted);
    }

    private static EncodedRecord estimatedAt(int bytes) {
        return new EncodedRecord(new byte[bytes - RECORD_ESTIMATE_BYTES], null);
    }
}

package dev.odradek.broker.mirror.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.compare.StoredBatch.Entry;
import dev.odradek.broker.mirror.compare.StoredBatch.Type;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The records and transactions of a topic that is not compacted.
class ComparedRecordsTest extends MirroredPair {
    private static final long SHIFT = 1L << 62;

    @ParameterizedTest
    @EnumSource
    void acceptsEqualRecordsInAnyCompression(Compression compression) {
        original.append("a=1", "b", "=3").compression = compression;
        original.append("a=4", "b=5").compression = compression;
        copy.copy(original);
        copy.batchAt(3).compression = Compression.GZIP;

        assertThat(compare()).isEmpty();
        assertThat(total.equalRecords()).isEqualTo(5);
        assertThat(total.finishedOffsets()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"0, NONE", "0, GZIP", "1, NONE", "1, SNAPPY", "1, LZ4"})
    void comparesOldMessageFormats(int magic, Compression compression) {
        StoredBatch batch = original.append("a=1", "b", "c=3");
        batch.magic = magic;
        batch.compression = compression;
        if (magic == 0) {
            batch.entries.replaceAll(e -> new Entry(e.offset(), -1, e.key(), e.value(), null));
        }
        copy.copy(original);
        copy.change(2, e -> new Entry(2, e.timestampMs(), "c", "other", null));

        assertThat(compare()).containsExactly("difference changed-records [2]");
        assertThat(total.equalRecords()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "1001, x, 2, h",
        "1001, , 2, h",
        "1001, b, 3, h",
        "1001, b, , h",
        "1001, b, '', h",
        "1002, b, 2, h",
        "1001, b, 2, i",
        "1001, b, 2, "
    })
    void detectsAChangedField(long timestampMs, String key, String value, String header) {
        original.append("a=1", "b=2", "c=3");
        original.change(1, _ -> new Entry(1, 1001, "b", "2", "h"));
        copy.copy(original);
        copy.change(1, _ -> new Entry(1, timestampMs, key, value, header));

        assertThat(compare()).containsExactly("difference changed-records [1]");
    }

    @Test
    void detectsAnotherTimestampType() {
        mirrored("a=1");
        copy.batchAt(0).isLogAppendTime = true;

        assertThat(compare()).containsExactly("difference changed-records [0]");
    }

    @Test
    void detectsShiftedOffsets() {
        original.append("a=1");
        original.append("b=2");
        copy.end = 1;
        copy.append("a=1");
        copy.change(1, _ -> new Entry(1, 1000, "a", "1", null));

        assertThat(compare())
                .containsExactly(
                        "difference missing-records [0]", "difference changed-records [1]");
    }

    @Test
    void reportsMissingRecordsAsRanges() {
        for (int i = 0; i < 10; i++) {
            mirrored("a=1", "a=2", "a=3");
        }
        copy.remove(2, 13);
        copy.remove(20);

        compare();

        assertThat(messages())
                .containsExactly(
                        "Partition orders-0 lacks 13 records on the target, at offsets 2 to 13, 20");
    }

    @Test
    void joinsTheClosestOfManyRanges() {
        for (int i = 0; i < 500; i++) {
            mirrored("a=1", "a=2");
            copy.remove(2L * i);
        }

        compare();

        assertThat(findings.getFirst().offsets()).hasSize(8);
        assertThat(messages().getFirst())
                .contains("lacks 500 records on the target, within offsets 0 to ")
                .endsWith("998");
    }

    @Test
    void detectsRecordsThatOnlyTheTargetHas() {
        mirrored("a=1", "=2", "c=3", "d=4");
        original.remove(1, 2);

        assertThat(compare()).containsExactly("difference extra-records [1 to 2]");
    }

    @Test
    void acceptsThatTheSourceWasCompactedUnderAnEarlierPolicy() {
        mirrored("a=1", "a=2");
        original.remove(0);

        assertThat(compare()).isEmpty();
    }

    @Test
    void doesNotDecompressEqualBatches() {
        original.appendAs(7, "a=1").compression = Compression.ZSTD;
        copy.copy(original);
        original.batchAt(0).damage = ComparedRecordsTest::garbleRecords;
        copy.batchAt(0).damage = ComparedRecordsTest::garbleRecords;

        assertThat(compare()).isEmpty();
    }

    @Test
    void reportsABatchThatCannotBeDecoded() {
        original.append("a=1").compression = Compression.ZSTD;
        copy.copy(original);
        copy.batchAt(0).damage = ComparedRecordsTest::garbleRecords;

        assertThat(compare()).containsExactly("unverified records");
        assertThat(messages().getFirst())
                .contains("Cannot decode the batch at offset 0 on the target");
    }

    private static void garbleRecords(ByteBuf batch) {
        batch.setInt(BatchLayout.HEADER_BYTES, 0);
        batch.setInt(BatchLayout.CRC_AT, new RecordBatchView().wrap(batch, 0).computeCrc());
    }

    @Test
    void reportsAWrongChecksumWithTheDifferencesBeforeIt() {
        mirrored("a=1", "b=2");
        mirrored("c=3");
        copy.remove(0);
        copy.batchAt(2).damage = batch -> batch.setInt(BatchLayout.CRC_AT, 1);

        assertThat(compare())
                .containsExactly("difference missing-records [0]", "unverified records");
        assertThat(messages().getLast()).contains("offset 2 on the target", "corrupt");
    }

    @Test
    void acceptsGapsAndForeignControlBatches() {
        original.append("a=1");
        original.control(Type.FOREIGN, -1);
        original.end += 1L << 32;
        mirrored("b=2");

        assertThat(compare()).isEmpty();
    }

    @Test
    void ignoresRecordsBeforeALogStartWithinABatch() {
        original.append("a=1", "b=2", "c=3");
        original.start = 2;
        copy.start = 2;
        copy.end = 2;
        copy.append("c=3");

        assertThat(compare()).isEmpty();
        assertThat(total.equalRecords()).isEqualTo(1);
    }

    @Test
    void acceptsRetentionThatMovesMeanwhile() {
        for (int i = 0; i < 20; i++) {
            mirrored("a=1", "b=2");
        }
        source.batchesPerFetch = 1;
        target.batchesPerFetch = 2;
        source.beforeFetch = () -> original.start = Math.min(original.start + 5, original.end);
        target.beforeFetch = () -> copy.start = original.start;

        assertThat(compare()).isEmpty();
    }

    private void interleaveTransactions() {
        original.appendAs(1, "a=1", "b=1");
        original.appendAs(2, "a=2");
        original.control(Type.COMMIT, 1);
        original.control(Type.ABORT, 2);
        original.appendAs(1, "a=3");
        copy.copy(original);
    }

    @Test
    void acceptsEqualOutcomesUnderOtherProducerIds() {
        interleaveTransactions();

        assertThat(compare()).isEmpty();
    }

    @Test
    void detectsAnotherOutcome() {
        interleaveTransactions();
        copy.batchAt(3).type = Type.ABORT;
        copy.batchAt(4).type = Type.COMMIT;

        assertThat(compare()).containsExactly("difference transactions [0 to 2]");
    }

    @Test
    void detectsCollidingProducerIds() {
        interleaveTransactions();
        copy.batchAt(2).producer = SHIFT + 1;

        assertThat(compare()).containsExactly("difference transactions [2]");
    }

    @Test
    void detectsAMissingMarker() {
        interleaveTransactions();
        copy.remove(4);

        assertThat(compare())
                .containsExactly("difference transactions", "difference transactions [2]");
        assertThat(messages().getFirst()).contains("open transaction from offset 2 only");
    }

    @Test
    void detectsAnAbortedRecordThatIsNotTransactionalOnTheTarget() {
        interleaveTransactions();
        copy.batchAt(2).producer = -1;

        assertThat(compare()).containsExactly("difference transactions [2]");
    }

    @Test
    void detectsARecordInThePlaceOfAMarker() {
        original.control(Type.ABORT, 1);
        original.append("a=1");
        copy.append("a=0");
        copy.control(Type.ABORT, SHIFT + 1);

        assertThat(compare())
                .containsExactly("difference missing-records [1]", "difference extra-records [0]");
    }

    @Test
    void acceptsATransactionWhoseMarkerIsNotCopiedYet() {
        interleaveTransactions();
        original.control(Type.COMMIT, 1);

        assertThat(compare()).containsExactly("lag log-end");
    }

    @Test
    void acceptsAbortMarkersAndNewerRecordsAfterAStop() {
        interleaveTransactions();
        stopMirror();
        copy.control(Type.ABORT, SHIFT + 1);
        copy.append("new=1", "new=2");
        List<String> whileOpen = compare();
        original.control(Type.ABORT, 3);
        original.control(Type.ABORT, 1);

        assertThat(whileOpen).isEmpty();
        assertThat(compare()).isEmpty();
    }

    @Test
    void detectsACommitOnTheSourceThatTheStopHasAborted() {
        interleaveTransactions();
        stopMirror();
        copy.control(Type.ABORT, SHIFT + 1);
        original.control(Type.COMMIT, 1);

        assertThat(compare()).containsExactly("difference transactions [5]");
    }

    @Test
    void detectsWritesToTheSourceAfterAStop() {
        mirrored("a=1");
        stopMirror();
        original.append("late=1");
        copy.append("new=1", "new=2");

        assertThat(compare()).containsExactly("difference changed-records [1]");
    }
}

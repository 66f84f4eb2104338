package dev.odradek.broker.coordinator.hanging;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogSlice;
import dev.odradek.log.LogTiering;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.remote.IndexType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A partition that a test fills with the batches of one transactional producer.
///
/// Batches are written as words, each with its producer epoch: `data5 commit6 data6 abort7`.
/// Markers get coordinator epoch 0.
final class ProducerLog {
    static final long PRODUCER = 7;

    final Partition partition;

    /// The offsets that fetches skip, as if the log cleaner had removed them.
    final Set<Long> compacted = new HashSet<>();

    /// The lowest offset that has been fetched, or -1.
    long lowestFetched = -1;

    ProducerLog(Partition partition) {
        this.partition = partition;
        lead(0);
    }

    TopicPartition id() {
        return partition.topicPartition();
    }

    ProducerLog write(String words, long timestampMs) {
        return write(PRODUCER, words, timestampMs);
    }

    ProducerLog write(long producerId, String words, long timestampMs) {
        for (Matcher word = Pattern.compile("([a-z]+)(\\d+)").matcher(words); word.find(); ) {
            short epoch = Short.parseShort(word.group(2));
            var marker = new EndTxnMarker(word.group(1).equals("commit"), 0);
            append(
                    word.group(1).equals("data")
                            ? data(producerId, epoch, timestampMs)
                            : ControlRecords.markerBatch(producerId, epoch, timestampMs, marker));
        }
        return this;
    }

    /// Appends batches of one record each, without a producer ID.
    ProducerLog fill(int batches, long timestampMs) {
        for (int i = 0; i < batches; i++) {
            append(TestLogs.batchAt(timestampMs, -1, -1, "other"));
        }
        return this;
    }

    void append(ByteBuf batch) {
        assertThat(partition.append(batch, AppendOrigin.COORDINATOR, true))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    /// Begins a new leader epoch, so that the open transactions are from an earlier leader.
    ProducerLog failOver() {
        lead(partition.leadership().epoch() + 1);
        return this;
    }

    void lead(int leaderEpoch) {
        List<Integer> replicas = List.of(TestLogs.BROKER);
        partition.apply(TestLogs.registration(TestLogs.BROKER, leaderEpoch, replicas, replicas));
    }

    void follow() {
        List<Integer> replicas = List.of(TestLogs.BROKER, 2);
        partition.apply(
                TestLogs.registration(2, partition.leadership().epoch() + 1, replicas, replicas));
    }

    /// Commits the open transaction, and then restarts the log from a copy without the marker.
    void restoreWithoutMarker() throws IOException {
        PartitionLog log = partition.log();
        long endOffset = log.logEndOffset();
        log.reconfigure(log.config().with(new TieringConfig(true, false, false, -1, -1, 0, -1)));
        log.roll();
        write("commit" + producer().epoch(), producer().lastTimestampMs());
        byte[] producers;
        try (var copy = (ClosedSegment) log.tiering().nextToCopy(0)) {
            producers = requireNonNull(copy.index(IndexType.PRODUCER_SNAPSHOT));
        }
        assertThat(log.tiering().restartFrom(0, endOffset, log.epochs(), producers))
                .isEqualTo(LogTiering.Restart.RESTARTED);
        failOver();
    }

    void deleteBefore(long offset) {
        assertThat(partition.log().deleteRecordsBefore(offset)).isEqualTo(ErrorCode.NONE);
    }

    ActiveProducer producer() {
        return requireNonNull(partition.log().activeProducer(PRODUCER));
    }

    OpenTransaction open() {
        return new OpenTransaction(partition, producer(), 0, false);
    }

    /// Returns the producer's batches as words.
    String contents() {
        var words = new ArrayList<String>();
        var scanner = new BatchScanner().over(read(partition.log().logStartOffset(), 1_000));
        try (var cursor = new RecordCursor(1_024)) {
            while (scanner.next()) {
                RecordBatchView batch = scanner.batch();
                if (batch.producerId() == PRODUCER && cursor.open(batch).next()) {
                    words.add(
                            (batch.isControl() ? markerName(cursor) : "data")
                                    + batch.producerEpoch());
                }
            }
        }
        return String.join(" ", words);
    }

    private static String markerName(RecordCursor cursor) {
        return requireNonNull(ControlRecords.endTxnMarker(cursor)).committed() ? "commit" : "abort";
    }

    ByteBuf read(long offset, int batchesMax) {
        ByteBuf all = Unpooled.buffer();
        var slice = (LogSlice) partition.log().read(offset, 1 << 20, ReadBound.LOG_END, true);
        try {
            slice.readInto(all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
        ByteBuf kept = Unpooled.buffer();
        var scanner = new BatchScanner().over(all);
        for (int i = 0; i < batchesMax && scanner.next(); i++) {
            if (!compacted.contains(scanner.batch().baseOffset())) {
                kept.writeBytes(scanner.batch().slice());
            }
        }
        return kept;
    }

    private static ByteBuf data(long producerId, short epoch, long timestampMs) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(Compression.NONE))) {
            builder.producer(producerId, epoch, 0).transactional(true);
            builder.append(timestampMs, (byte[]) null, new byte[1]);
            builder.finish();
        }
        return batch;
    }
}

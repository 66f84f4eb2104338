package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.WRITTEN_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogTailTest {
    @AutoClose private final ClusterAfterLoss cluster = new ClusterAfterLoss();
    private final ProducerLog log = cluster.ledBy(2);

    @Test
    void continuesBackwardInWindowsThatDouble() {
        log.fill(300, WRITTEN_MS);
        LogTail<Long> tail = offsetsBefore(LogTail.LATEST);

        assertThat(cluster.await(tail.readUntil(found -> !found.isEmpty())))
                .isEqualTo(range(236, 300));
        assertThat(cluster.await(tail.readUntil(found -> found.size() > 64)))
                .isEqualTo(range(108, 300));
        assertThat(readAll(tail)).isEqualTo(range(0, 300));
        assertThat(tail.isCompacted()).isFalse();
        assertThat(tail.isCutOff()).isFalse();
    }

    @Test
    void isCutOffOnceItHasReachedDeletedRecords() {
        log.fill(100, WRITTEN_MS).deleteBefore(10);
        LogTail<Long> tail = offsetsBefore(LogTail.LATEST);

        cluster.await(tail.readUntil(found -> !found.isEmpty()));
        assertThat(tail.isCutOff()).isFalse();

        assertThat(readAll(tail)).isEqualTo(range(10, 100));
        assertThat(tail.isCutOff()).isTrue();
    }

    @Test
    void looksUpTheStartOffsetOnlyOnce() {
        log.fill(3, WRITTEN_MS);
        LogTail<Long> tail = offsetsBefore(3);

        readAll(tail);
        readAll(tail);

        assertThat(cluster.requests(ListOffsetsRequest.class)).hasSize(1);
    }

    @Test
    void extractsABatchThatSpansTwoWindowsOnce() {
        log.fill(1, WRITTEN_MS).append(TestLogs.batch("a", "b", "c"));
        log.fill(63, WRITTEN_MS);

        assertThat(readAll(offsetsBefore(LogTail.LATEST)))
                .hasSize(65)
                .doesNotHaveDuplicates()
                .isSorted();
    }

    @Test
    void ignoresABatchBeforeTheFetchOffset() {
        log.fill(3, WRITTEN_MS);
        ByteBuf all = log.read(0, 3);
        log.deleteBefore(1);
        cluster.intercept(
                FetchResponse.class,
                response -> partitionOf(response).records(new BufferedRecords(all)));

        assertThat(readAll(offsetsBefore(3))).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, false"})
    void isCompactedIfABatchIsMissingInTheRangeThatWasRead(long missing, boolean isCompacted) {
        log.fill(5, WRITTEN_MS).compacted.add(missing);
        LogTail<Long> tail = offsetsBefore(3);

        readAll(tail);

        assertThat(tail.isCompacted()).isEqualTo(isCompacted);
    }

    @Test
    void failsInsteadOfSkippingRecordsThatTheLeaderDoesNotReturn() {
        log.fill(3, WRITTEN_MS);
        cluster.intercept(FetchResponse.class, response -> response.responses(List.of()));

        assertThat(readError()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
    }

    @Test
    void failsOnADamagedBatch() {
        log.fill(1, WRITTEN_MS);
        ByteBuf damaged = log.read(0, 1);
        damaged.setByte(damaged.writerIndex() - 2, 0);
        cluster.intercept(
                FetchResponse.class,
                response -> partitionOf(response).records(new BufferedRecords(damaged)));

        assertThat(readError()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    @Test
    void failsWithTheErrorOfTheLeader() {
        log.fill(1, WRITTEN_MS);
        ErrorCode error = ErrorCode.FENCED_LEADER_EPOCH;

        cluster.intercept(FetchResponse.class, response -> response.errorCode(error.code()));
        assertThat(readError()).isEqualTo(error);
        cluster.intercept(
                FetchResponse.class, response -> partitionOf(response).errorCode(error.code()));
        assertThat(readError()).isEqualTo(error);
        cluster.intercept(
                ListOffsetsResponse.class,
                response ->
                        response.topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .errorCode(error.code()));
        assertThat(readError()).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({"200000, false", "200001, true"})
    void stopsReadingAboveItsEntryLimit(int entries, boolean fails) {
        log.fill(65, WRITTEN_MS);
        var tail =
                new LogTail<String>(
                        cluster.inquiry,
                        log.id(),
                        LogTail.LATEST,
                        (batch, found) ->
                                found.addAll(
                                        Collections.nCopies(
                                                batch.baseOffset() == 64 ? entries : 0, "entry")));

        var read = tail.readUntil(_ -> false);
        cluster.runForMs(0);

        assertThat(read.state()).isEqualTo(fails ? Future.State.FAILED : Future.State.SUCCESS);
    }

    private LogTail<Long> offsetsBefore(long endOffset) {
        return new LogTail<>(
                cluster.inquiry,
                log.id(),
                endOffset,
                (batch, found) -> found.add(batch.baseOffset()));
    }

    private List<Long> readAll(LogTail<Long> tail) {
        return cluster.await(tail.readUntil(_ -> false));
    }

    private ErrorCode readError() {
        return cluster.awaitError(offsetsBefore(LogTail.LATEST).readUntil(_ -> false));
    }

    private static FetchResponse.PartitionData partitionOf(FetchResponse response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    private static List<Long> range(long from, long until) {
        return LongStream.range(from, until).boxed().toList();
    }
}

package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tries all short logs. A log is written as the epochs of its batches, which have one record each.
class FetchedEpochsTest {
    private static final int LENGTH = 4;
    private static final int SENDER_EPOCH = 3;
    private static final ByteBuf BATCH = TestLogs.batch("a");

    @Test
    void noRewriteMixesTwoLogs() {
        for (List<Integer> sent : logs(LENGTH, SENDER_EPOCH)) {
            for (List<Integer> later : logs(LENGTH, SENDER_EPOCH + 1)) {
                int shared =
                        (int)
                                IntStream.range(0, LENGTH)
                                        .takeWhile(i -> sent.get(i).equals(later.get(i)))
                                        .count();
                if (canDivergeAt(sent, later, shared)) {
                    for (int replaced = 0; replaced < 1 << LENGTH; replaced += 1 << shared) {
                        checkAllPositions(sent, later, shared, replaced);
                    }
                }
            }
        }
    }

    @Test
    void intactBatchIsFetchedAtMostTwice() {
        for (List<Integer> sent : logs(LENGTH, SENDER_EPOCH + 1)) {
            for (List<Integer> log : List.of(sent, sent.reversed())) {
                var epochs = new FetchedEpochs(SENDER_EPOCH);
                var copy = new ArrayList<Integer>();
                for (int size = 1; size <= LENGTH; size++) {
                    receive(epochs, copy, log.subList(0, size), 0);
                    receive(epochs, copy, log.subList(0, size), 0);
                    assertThat(copy).hasSize(size);
                }
            }
        }
    }

    @Test
    void committedBatchesAndANewLeadersOwnNeedNoSecondFetch() {
        assertThat(receive(new FetchedEpochs(3), new ArrayList<>(), List.of(0, 1, 2, 3), 3))
                .isTrue();
        assertThat(
                        receive(
                                new FetchedEpochs(3),
                                new ArrayList<>(List.of(0, 1)),
                                List.of(0, 1, 3, 3),
                                0))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"9, 5, false, false", "9, 9, false, true", "9, 5, true, true", "5, 0, false, true"})
    void batchAfterAnUncommittedGapIsFetchedTwice(
            long baseOffset, long highWatermark, boolean isMirror, boolean isAcceptedAtOnce) {
        var epochs = new FetchedEpochs(SENDER_EPOCH);
        ByteBuf batch =
                BATCH.copy()
                        .setLong(BatchLayout.BASE_OFFSET_AT, baseOffset)
                        .setInt(BatchLayout.LEADER_EPOCH_AT, SENDER_EPOCH);

        assertThat(epochs.acceptable(batch, 5, SENDER_EPOCH, highWatermark, isMirror).isReadable())
                .isEqualTo(isAcceptedAtOnce);
        assertThat(epochs.acceptable(batch, 5, SENDER_EPOCH, highWatermark, isMirror))
                .isEqualTo(batch);
    }

    /// A log that starts within the first batch rejects the response, and is restarted with it.
    @Test
    void confirmedBatchStaysAcceptableWhenALaterOneIsDeferred() {
        var epochs = new FetchedEpochs(SENDER_EPOCH);
        List<Integer> log = List.of(SENDER_EPOCH + 1, SENDER_EPOCH + 2);
        receive(epochs, new ArrayList<>(), log, 2);
        receive(epochs, new ArrayList<>(), log, 2);

        var restarted = new ArrayList<Integer>();
        receive(epochs, restarted, log, 2);

        assertThat(restarted).containsExactly(SENDER_EPOCH + 1);
    }

    /// Each epoch has one writer, so it continues only one of two diverged logs.
    private static boolean canDivergeAt(List<Integer> sent, List<Integer> later, int offset) {
        return later.subList(offset, LENGTH).stream()
                .noneMatch(epoch ->
                        epoch == SENDER_EPOCH || sent.subList(offset, LENGTH).contains(epoch));
    }

    /// Tries each high watermark, fetch offset and division into two pipelined responses.
    ///
    /// @param replaced a bit for each batch that arrives from the later log
    private static void checkAllPositions(
            List<Integer> sent, List<Integer> later, int shared, int replaced) {
        List<Integer> arriving =
                IntStream.range(0, LENGTH)
                        .mapToObj(i -> (((replaced >> i) & 1) == 0 ? sent : later).get(i))
                        .toList();
        for (int highWatermark = 0; highWatermark <= shared; highWatermark++) {
            for (int from = 0; from < LENGTH; from++) {
                for (int split = from; split < LENGTH; split++) {
                    var epochs = new FetchedEpochs(SENDER_EPOCH);
                    var copy = new ArrayList<>(sent.subList(0, from));
                    if (receive(epochs, copy, arriving.subList(0, split), highWatermark)) {
                        receive(epochs, copy, arriving, highWatermark);
                    }
                    assertThat(List.of(sent.subList(0, copy.size()), later.subList(0, copy.size())))
                            .contains(copy);
                }
            }
        }
    }

    /// @return whether the rest of `log` was appended to `copy`
    private static boolean receive(
            FetchedEpochs epochs, List<Integer> copy, List<Integer> log, long highWatermark) {
        int end = copy.size();
        ByteBuf records = Unpooled.buffer();
        for (int offset = end; offset < log.size(); offset++) {
            int at = records.writerIndex();
            records.writeBytes(BATCH.duplicate())
                    .setLong(at + BatchLayout.BASE_OFFSET_AT, offset)
                    .setInt(at + BatchLayout.LEADER_EPOCH_AT, log.get(offset));
        }
        ByteBuf accepted =
                epochs.acceptable(
                        records, end, end == 0 ? -1 : copy.getLast(), highWatermark, false);
        copy.addAll(log.subList(end, end + accepted.readableBytes() / BATCH.readableBytes()));
        return copy.size() == log.size();
    }

    private static List<List<Integer>> logs(int length, int epochMax) {
        if (length == 0) {
            return List.of(List.of());
        }
        var all = new ArrayList<List<Integer>>();
        for (int last = 0; last <= epochMax; last++) {
            for (List<Integer> prefix : logs(length - 1, last)) {
                var log = new ArrayList<>(prefix);
                log.add(last);
                all.add(log);
            }
        }
        return all;
    }
}

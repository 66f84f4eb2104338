package dev.odradek.broker.metrics.lag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.wire.compress.Compression;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConsumerLagsTest {
    private static final long PLAIN = ModelLog.NO_PRODUCER;
    private static final int MIB = 1024 * 1024;

    private final ModelCluster cluster = new ModelCluster(new Random(1));
    private final ModelLog log = cluster.add(1);

    private Lag lag(ModelLog of, long offset) {
        return cluster.lookUp(List.of(new Position(of.id, offset))).getFirst();
    }

    /// Returns the timestamp of the record that determines the lag at `offset`.
    private long timestampAt(long offset) {
        long ageMs = Objects.requireNonNull(lag(log, offset).ms());
        return cluster.clock.wallMs() - ageMs;
    }

    @Test
    void ignoresMarkersAndAbortedRecords() {
        log.append(7, 100).end(7, true).append(7, 200).end(7, false);
        assertThat(timestampAt(0)).isEqualTo(100);
        assertThat(lag(log, 1)).isEqualTo(new Lag(4L, 3L, 0L));

        log.append(7, 300).end(7, true);
        assertThat(timestampAt(1)).isEqualTo(300);
    }

    @Test
    void countsAnOpenTransactionUntilItIsAborted() {
        log.append(7, 100).append(PLAIN, 200);
        assertThat(timestampAt(0)).isEqualTo(100);
        log.append(PLAIN, 300);
        assertThat(timestampAt(0)).isEqualTo(100);
        assertThat(cluster.readRequests).isOne();

        log.end(7, false);
        assertThat(timestampAt(0)).isEqualTo(200);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void usesTheTimestampOfTheRecordWithinItsBatch(Compression compression) {
        log.compression = compression;
        log.append(PLAIN, 100, 300, 200, 400);

        assertThat(LongStream.range(0, 4).map(this::timestampAt))
                .containsExactly(100L, 300L, 200L, 400L);
    }

    @Test
    void handlesOffsetsOutsideTheLog() {
        log.append(PLAIN, 100, 200, 300);
        assertThat(timestampAt(0)).isEqualTo(100);
        log.start = 2;
        assertThat(timestampAt(0)).isEqualTo(300);
        log.start = 3;
        assertThat(lag(log, 0)).isEqualTo(new Lag(3L, 3L, 0L));
        assertThat(lag(log, 9)).isEqualTo(new Lag(3L, 0L, 0L));
        assertThat(lag(log, -1)).isEqualTo(new Lag(3L, 0L, 0L));
        log.append(PLAIN, 100);
        assertThat(lag(log, -1)).isEqualTo(new Lag(4L, null, null));
    }

    @Test
    void omitsMissingTimestampsAndClampsFutureOnes() {
        log.append(PLAIN, -1).append(PLAIN, Long.MAX_VALUE);

        assertThat(lag(log, 0)).isEqualTo(new Lag(2L, 2L, null));
        assertThat(lag(log, 1)).isEqualTo(new Lag(2L, 1L, 0L));
    }

    @Test
    void noticesThatCompactionRemovedTheRecord() {
        log.isCompacted = true;
        log.append(PLAIN, 100).append(PLAIN, 200, 300);
        assertThat(timestampAt(0)).isEqualTo(100);

        log.compact(0, 0).compact(1, 0);
        cluster.tasks.runForMs(UnreadRecordSearch.RECHECK_MS_MIN);
        assertThat(timestampAt(0)).isEqualTo(300);

        log.compact(2, 0);
        cluster.tasks.runForMs(UnreadRecordSearch.RECHECK_MS_MIN);
        assertThat(lag(log, 0).ms()).isZero();
    }

    @Test
    void readsBatchesLargerThanARequest() {
        ModelLog other = cluster.add(1);
        for (ModelLog each : List.of(log, other)) {
            each.valueBytes = 2 * MIB;
            each.append(PLAIN, 100);
        }

        assertThat(cluster.lookUp(List.of(new Position(log.id, 0), new Position(other.id, 0))))
                .allMatch(lag -> lag.ms() != null);
    }

    @Test
    void resumesALongRunOfAbortedRecordsInTheNextLookup() {
        log.valueBytes = MIB / 2;
        IntStream.range(0, 20).forEach(_ -> log.append(7, 100));
        log.end(7, false).append(PLAIN, 200);

        assertThat(lag(log, 0)).isEqualTo(new Lag(22L, 22L, null));
        assertThat(timestampAt(0)).isEqualTo(200);
    }

    @Test
    void waitsOnlyOnceForAFrozenLeader() {
        ModelLog frozen = cluster.add(2).append(PLAIN, 100);
        ModelLog offline = cluster.add(-1).append(PLAIN, 100);
        log.append(PLAIN, 100);
        List<Position> all =
                Stream.of(log, frozen, offline).map(each -> new Position(each.id, 0)).toList();
        assertThat(cluster.lookUp(all).get(1).ms()).isPositive();

        cluster.freeze(2);
        for (long limitMs : List.of(ConsumerLags.WAIT_MS, 1L)) {
            long startMs = cluster.clock.monotonicMs();
            List<Lag> lags = cluster.lookUp(all);
            assertThat(cluster.clock.monotonicMs() - startMs).isLessThanOrEqualTo(limitMs);
            assertThat(lags.getFirst().ms()).isPositive();
            assertThat(lags.subList(1, 3)).containsOnly(Lag.UNKNOWN);
        }

        cluster.thaw(2);
        assertThat(cluster.lookUp(all).get(1).ms()).isPositive();
    }

    @Test
    void keepsTheLagInRecordsIfTheDiskStalls() {
        log.directory = Path.of("data");
        log.append(PLAIN, 100);
        cluster.freeze(ModelCluster.DISK);
        assertThat(lag(log, 0)).isEqualTo(new Lag(1L, 1L, null));

        log.directory = null;
        assertThat(timestampAt(0)).isEqualTo(100);
    }

    @Test
    void honorsTheLeadersQuota() {
        log.append(PLAIN, 100, 200);
        cluster.throttleMs = 5_000;
        assertThat(lag(log, 0).ms()).isNull();
        cluster.throttleMs = 0;
        assertThat(lag(log, 1).ms()).isNull();
        assertThat(cluster.readRequests).isOne();

        cluster.tasks.runForMs(5_000);
        assertThat(timestampAt(0)).isEqualTo(100);
    }

    @Test
    void servesAStuckGroupWhileMovingGroupsExhaustTheBudget() {
        log.valueBytes = MIB;
        log.append(PLAIN, 100);
        ModelLog busy = cluster.add(1);
        busy.valueBytes = MIB;
        IntStream.range(0, 90).forEach(_ -> busy.append(PLAIN, 100));
        var results = new ArrayList<Lag>();
        for (int scrape = 0; scrape < 2; scrape++) {
            var positions = new ArrayList<>(List.of(new Position(log.id, 0)));
            // The stuck group has the smallest lag, so it comes last at first.
            for (int group = 0; group < 44; group++) {
                positions.add(new Position(busy.id, 2L * group + scrape));
            }
            results.add(cluster.lookUp(positions).getFirst());
            cluster.tasks.runForMs(2_000);
        }

        assertThat(results.getLast().ms()).isPositive();
        long bytesPerSecond = LagReadBudget.of(ReadSource.Kind.LEADER).bytesPerSecond();
        assertThat(cluster.readBytes)
                .isBetween(32L * MIB, bytesPerSecond * (LagReadBudget.BURST_MS + 4_000) / 1_000);
    }

    @Test
    void readsAHundredThousandOffsetsOnce() {
        var positions = new ArrayList<Position>();
        for (int partition = 0; partition < 1_000; partition++) {
            ModelLog each =
                    cluster.add(partition % 10).append(PLAIN, LongStream.range(1, 101).toArray());
            LongStream.range(0, 100)
                    .forEach(offset -> positions.add(new Position(each.id, offset)));
        }

        assertThat(cluster.lookUp(positions)).allMatch(lag -> lag.ms() != null);
        assertThat(cluster.rangeRequests).isEqualTo(10);
        assertThat(cluster.readRequests).isLessThan(1_000);

        cluster.readRequests = 0;
        assertThat(cluster.lookUp(positions)).allMatch(lag -> lag.ms() != null);
        assertThat(cluster.readRequests).isZero();
    }

    @Test
    void forgetsTheOffsetsThatAGroupHasLeft() {
        log.compression = Compression.LZ4;
        log.append(PLAIN, LongStream.range(1, 1_201).toArray());
        for (int offset = 0; offset < 1_200; offset++) {
            assertThat(timestampAt(offset)).isEqualTo(offset + 1);
        }

        assertThat(cluster.lags.cachedSearches()).isEqualTo(1_000);
    }

    @Test
    void reportsUnknownLagAfterClosing() {
        cluster.lags.close();

        assertThat(cluster.lags.of(List.of(new Position(log.id, 0)))).containsExactly(Lag.UNKNOWN);
    }
}

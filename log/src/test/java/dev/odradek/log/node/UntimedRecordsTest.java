package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.SimClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Records without timestamps, as old producers send them, age from when they were written, also
/// next to records with old timestamps.
final class UntimedRecordsTest {
    private static final long LIMIT_MS = 60_000;
    private static final long OLD_MS = SimClock.WALL_START_MS - 10 * LIMIT_MS;

    private final TieredNode tiered = new TieredNode();

    /// @param kinds `o` for a batch with an old timestamp, and `u` for one without timestamps
    private void append(String kinds) {
        for (int i = 0; i < kinds.length(); i++) {
            tiered.append(batch().at(kinds.charAt(i) == 'o' ? OLD_MS + i : -1).pairs("k=" + i));
        }
    }

    private PartitionLog log() {
        return tiered.log();
    }

    private void restart() {
        tiered.stop();
        tiered.start();
        log().highWatermark(log().logEndOffset());
    }

    private void advanceMs(long ms) {
        tiered.node.tasks.runForMs(ms);
    }

    private long startAfterRetention() {
        log().maintenance().applyRetention();
        return log().logStartOffset();
    }

    @ParameterizedTest
    @CsvSource({"ou,false", "ou,true", "uo,false", "uo,true", "oouoo,false", "oouoo,true"})
    void retentionKeepsThemForItsFullTime(String kinds, boolean restarts) {
        for (TieringConfig tiering :
                new TieringConfig[] {TieringConfig.DISABLED, TieredNode.localRetention(-1, -1)}) {
            tiered.configure(tiering);
            long start = log().logStartOffset();
            append(kinds);
            if (restarts) {
                restart();
            }
            tiered.retention(LIMIT_MS, -1);

            advanceMs(LIMIT_MS - 1_000);
            assertThat(startAfterRetention()).isEqualTo(start);
            advanceMs(2_000);
            assertThat(startAfterRetention()).isEqualTo(start + kinds.length());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionDeletesOtherOldRecordsAtOnce(boolean restarts) {
        tiered.configure(TieringConfig.DISABLED);
        append("ooo");
        if (restarts) {
            restart();
        }
        tiered.retention(LIMIT_MS, -1);

        assertThat(startAfterRetention()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void remoteCopyExpiresByTheirTime(boolean restarts) {
        append("ouo");
        log().roll();
        append("o");
        log().roll();
        if (restarts) {
            restart();
        }

        try (ClosedSegment mixed = tiered.lease(0)) {
            assertThat(mixed.maxTimestampMs()).isGreaterThanOrEqualTo(SimClock.WALL_START_MS);
        }
        try (ClosedSegment old = tiered.lease(3)) {
            assertThat(old.maxTimestampMs()).isEqualTo(OLD_MS);
        }
    }

    @Test
    void segmentRollsByTheClock() {
        log().reconfigure(log().config().with(SegmentConfig.DEFAULTS.withSegmentMs(LIMIT_MS)));
        tiered.append(batch().at(SimClock.WALL_START_MS).of("timed"));
        append("u");
        assertThat(log().segmentCount()).isEqualTo(1);

        advanceMs(LIMIT_MS + 1);
        append("uu");
        assertThat(log().activeSegmentBaseOffset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compactionWaitsForTheMinimumLag(boolean restarts) {
        append("ouuo");
        log().roll();
        if (restarts) {
            restart();
        }

        assertCompactedAfterLimit(new CompactionConfig(true, 0, LIMIT_MS, Long.MAX_VALUE, 0));
    }

    @Test
    void compactionStartsAtTheMaximumLag() {
        append("uu");
        log().roll();

        assertCompactedAfterLimit(new CompactionConfig(true, 0, 0, LIMIT_MS, 1));
    }

    private void assertCompactedAfterLimit(CompactionConfig compaction) {
        log().reconfigure(LogConfig.defaults().with(RetentionConfig.FOREVER).with(compaction));
        var cleaner = tiered.node.directories.cleaner();
        cleaner.start(new CleanerLimits(true, 0, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, 15_000));

        advanceMs(LIMIT_MS - 1_000);
        assertThat(cleaner.cleanOne()).isFalse();
        advanceMs(2_000);
        assertThat(cleaner.cleanOne()).isTrue();
    }
}

package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.batchAt;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests the replacement of all segments of a compacted log with those of another replica.
final class LogCopyTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;

    private void assertNoTemporaryFiles() {
        assertThat(files.names())
                .noneMatch(name -> name.endsWith(".cleaned") || name.endsWith(".swap"));
    }

    /// Adds the content of another replica for each segment.
    private void fill(LogCopy copy, ByteBuf... segments) throws IOException {
        for (ByteBuf content : segments) {
            try (Patch patch = requireNonNull(copy.next())) {
                patch.add(content, patch.range().untilOffset());
                assertThat(patch.accept()).isTrue();
                assertThat(copy.add(patch, () -> false)).isTrue();
            }
        }
    }

    @Test
    void copyReplacesAllSegmentsButNotTheLaterAppends() throws IOException {
        orders.compact();
        var script = new LogScript(orders).append("t1 d / c1 d / d t2");

        try (LogCopy copy = orders.log.repair().copy()) {
            fill(copy, batchAt(1), batchAt(3));
            assertThat(orders.log.segmentCount()).isEqualTo(3);
            fill(copy, orders.contentFrom(5));
            script.append("d");
            assertThat(copy.next()).isNull();
            assertThat(copy.install()).isTrue();
        }

        assertThat(script.describe()).isEqualTo("- d - d - t2 / d");
        assertThat(orders.checkpoints.isCleanerReset).isTrue();
        assertThat(files.names())
                .filteredOn(name -> name.endsWith(".snapshot"))
                .containsExactly("6.snapshot");
        assertThat(files.unsyncedNames()).allMatch(SegmentFiles::isPatch);
        assertNoTemporaryFiles();
    }

    @Test
    void copyIndexesTheAbortsOfTheOtherReplica() throws IOException {
        orders.compact();
        var script = new LogScript(orders).append("d / d");

        try (var other = new SimulatedLog();
                LogCopy copy = orders.log.repair().copy()) {
            new LogScript(other).append("t1 a1");
            fill(copy, other.content(), other.contentFrom(1));
            copy.install();
        }

        assertThat(script.aborted()).containsExactly("0-1");
    }

    @Test
    void copyThatOutlastsTheTombstonesIsDiscarded() throws IOException {
        orders.compact();
        orders.append(2);

        try (LogCopy copy = orders.log.repair().copy()) {
            assertThat(copy.install()).isFalse();
            fill(copy, batchAt(1));
            orders.advanceMs(orders.log.config().compaction().deleteRetentionMs());
            assertThatThrownBy(copy::install).hasMessageContaining("raise delete.retention.ms");
        }

        assertThat(orders.offsets()).containsExactly(0L, 1L);
        assertNoTemporaryFiles();
    }

    @Test
    void firstSegmentCommitsTheSwapOnceTheOthersAreDurable() throws IOException {
        orders.compact();
        orders.appendSegments(1, 1);
        var durable = new ArrayList<Boolean>();
        files.before(
                DiskCall.RENAME,
                "0.log.cleaned",
                () -> {
                    durable.add(orders.disk.durable(files.path("1.log.swap")) != null);
                    files.before(
                            DiskCall.RENAME,
                            "0.log",
                            () ->
                                    durable.add(
                                            orders.disk.durable(files.path("0.log.swap")) != null));
                });

        try (LogCopy copy = orders.log.repair().copy()) {
            fill(copy, batchAt(0), batchAt(1));
            copy.install();
        }

        assertThat(durable).containsExactly(true, true);
    }

    @Test
    void deletesAFirstSnapshotWhoseTransactionMayHaveLostItsMarker() throws IOException {
        orders.compact();
        new LogScript(orders).append("t1 / c1 d");
        orders.log.deleteRecordsBefore(1);
        orders.log.maintenance().applyRetention();

        try (LogCopy copy = orders.log.repair().copy()) {
            fill(copy, batchAt(2));
            copy.install();
        }

        assertThat(files.names()).doesNotContain("1.snapshot");
    }
}

package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Truncates the second of two batches, while a socket still refers to its page.
final class SentPagesTest {
    private static final Path SEGMENT =
            SegmentFiles.path(SimulatedNode.PARTITION, 0, SegmentFiles.Kind.LOG);

    private static SimulatedNode nodeWith(String first, MetadataOrder order, long seed)
            throws IOException {
        var node = new SimulatedNode(new SplittableRandom(seed), order, LogConfig.defaults());
        node.createDirectory();
        node.boot();
        PartitionLog log =
                node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), LogConfig.defaults());
        append(log, first);
        append(log, "sent");
        log.maintenance().flush();
        return node;
    }

    private static PartitionLog log(SimulatedNode node) {
        return requireNonNull(node.directories.get(SimulatedNode.ORDERS));
    }

    private static void append(PartitionLog log, String value) {
        log.appendAsFollower(
                batch().at(SimClock.WALL_START_MS).offset(log.logEndOffset()).of(value));
    }

    private static LogSlice send(PartitionLog log) {
        var slice = (LogSlice) log.read(1, 1, ReadBound.LOG_END, true);
        slice.onZeroCopy();
        return slice;
    }

    @ParameterizedTest
    @CsvSource({"100, false, 0", "100, true, 1", "5000000, false, 1"})
    void continuesInAnotherFile(int keptBytes, boolean isFull, long activeSegment)
            throws IOException {
        String kept = "k".repeat(keptBytes);
        SimulatedNode node = nodeWith(kept, MetadataOrder.JOURNALLED, 1);
        PartitionLog log = log(node);
        LogSlice sent = send(log);
        if (isFull) {
            node.disk.fail(
                    DiskCall.WRITE,
                    path -> path.toString().endsWith(".log.tmp"),
                    1,
                    DiskError.NO_SPACE);
        }

        log.truncateTo(1);
        append(log, "next");

        assertThat(sent.lease().file().sizeBytes()).isEqualTo(sent.position());
        assertThat(log.activeSegmentBaseOffset()).isEqualTo(activeSegment);
        assertThat(TestNode.values(log)).containsExactly(kept, "next");
        assertThat(node.disk.peekNames(SimulatedNode.PARTITION))
                .noneMatch(name -> name.endsWith(".log.tmp"));
        sent.release();
    }

    @Test
    void keepsAFileThatWasNeverSent() throws IOException {
        SimulatedNode node = nodeWith("kept", MetadataOrder.JOURNALLED, 1);
        long inode = node.disk.peekInode(SEGMENT);

        log(node).truncateTo(1);

        assertThat(node.disk.peekInode(SEGMENT)).isEqualTo(inode);
    }

    @ParameterizedTest
    @EnumSource
    void powerFailureAtAnyDiskCallLosesNoFlushedRecord(MetadataOrder order) throws IOException {
        boolean hasCrashed = true;
        for (int call = 1; hasCrashed; call++) {
            SimulatedNode node = nodeWith("kept", order, call);
            PartitionLog log = log(node);
            send(log).release();
            node.disk.crashIn(call);
            try {
                log.truncateTo(1);
                append(log, "next");
                log.maintenance().flush();
            } catch (NodeCrashed _) {
                // The node restarts below.
            }
            hasCrashed = node.disk.isCrashed();
            node.disk.cutPower();

            assertThat(TestNode.values(requireNonNull(node.boot())))
                    .as("call %d", call)
                    .startsWith(hasCrashed ? new String[] {"kept"} : new String[] {"kept", "next"});
        }
    }
}

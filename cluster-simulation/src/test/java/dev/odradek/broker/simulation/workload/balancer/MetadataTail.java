package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Reads the committed metadata log from the nodes' disks, and replays it record by record. Unlike
/// the images of a node, it thus shows every state that a decision was made in.
final class MetadataTail {
    private static final Path LOG = ClusterSetup.METADATA_DIR.resolve("__cluster_metadata-0");

    private final List<ClusterNode> nodes;
    private final int voters;
    private final SimClock clock;
    private final Listener listener;
    // The offsets that the voters' wall clocks have had.
    private final SortedSet<Long> skewsMs = new TreeSet<>(List.of(0L));
    private ClusterImage image = ClusterImage.EMPTY;
    private Epoch epoch = new Epoch(-1, -1, 0);
    private long nextOffset;

    /// The term of an active controller.
    ///
    /// @param startMs the controller did not become active before this time
    record Epoch(int number, int controllerId, long startMs) {}

    /// A committed record. A batch has the timestamp of its first record, so only bounds of the
    /// time at which the controller appended the record are known.
    record Change(
            Message record,
            ClusterImage before,
            ClusterImage after,
            Epoch epoch,
            long earliestMs,
            long latestMs) {}

    interface Listener {
        void onChange(Change change);
    }

    /// @param voters the number of voters, which come first in `nodes`
    MetadataTail(List<ClusterNode> nodes, int voters, SimClock clock, Listener listener) {
        this.nodes = nodes;
        this.voters = voters;
        this.clock = clock;
        this.listener = listener;
    }

    /// Passes the newly committed records to the listener. Must be called after each step.
    void poll() {
        for (ClusterNode node : nodes) {
            if (node.id <= voters && node.machine.clock().wallMs() != clock.wallMs()) {
                skewsMs.add(node.machine.clock().wallMs() - clock.wallMs());
            }
            long committed = node.image().provenance().offset();
            if (committed >= nextOffset) {
                read(node.machine.disk(), committed);
            }
        }
    }

    /// Returns the greatest difference between any two settings of the voters' wall clocks.
    long clockSpreadMs() {
        return skewsMs.getLast() - skewsMs.getFirst();
    }

    /// Reads nothing from a node that has replaced the next record with a snapshot.
    private void read(SimDisk disk, long lastOffset) {
        for (Path file : ReplicaFiles.segments(disk, LOG)) {
            ByteBuf bytes = Unpooled.wrappedBuffer(requireNonNull(disk.peek(file)));
            var scanner = new BatchScanner().over(bytes);
            while (nextOffset <= lastOffset && scanner.next()) {
                if (scanner.batch().baseOffset() == nextOffset) {
                    nextOffset = scanner.batch().nextOffset();
                    replay(BatchCodec.read(bytes, scanner.batch().at()));
                }
            }
        }
    }

    private void replay(MetadataBatch batch) {
        long earliestMs = monotonicMs(batch.appendTimestampMs());
        for (QuorumRecord record : batch.quorumRecords()) {
            if (record instanceof QuorumRecord.LeaderChange(var message)) {
                epoch = new Epoch(batch.epoch(), message.leaderId(), earliestMs);
            }
        }
        for (VersionedRecord record : batch.records()) {
            Message message = record.message();
            if (!(message instanceof NoOpRecord
                    || message instanceof BeginTransactionRecord
                    || message instanceof EndTransactionRecord)) {
                ClusterImage before = image;
                var delta = new ImageDelta(before);
                delta.replay(record);
                image = delta.apply(Provenance.NONE);
                listener.onChange(
                        new Change(message, before, image, epoch, earliestMs, clock.monotonicMs()));
            }
        }
    }

    /// Undoes the clock jumps. If several are possible, the earliest time is a safe lower bound.
    private long monotonicMs(long wallMs) {
        return skewsMs.stream()
                .mapToLong(skewMs -> wallMs - skewMs - SimClock.WALL_START_MS)
                .filter(ms -> ms >= 0 && ms <= clock.monotonicMs())
                .min()
                .orElseThrow();
    }
}

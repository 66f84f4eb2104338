package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/// Reads the committed metadata log from the controllers' disks, and replays it record by record.
/// Unlike the images of a node, it thus shows every state that a decision was made in.
final class MetadataTail {
    private static final Path SEGMENT =
            ClusterSetup.METADATA_DIR.resolve("__cluster_metadata-0/00000000000000000000.log");

    private final List<ClusterNode> voters;
    private final SimClock clock;
    private final Listener listener;
    // The offsets that the voters' wall clocks have had.
    private final Set<Long> skewsMs = new HashSet<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private Epoch epoch = new Epoch(-1, -1, 0);
    private long nextOffset;
    // The position of `nextOffset`, which is the same in the logs of all voters.
    private int position;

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

    MetadataTail(List<ClusterNode> voters, SimClock clock, Listener listener) {
        this.voters = voters;
        this.clock = clock;
        this.listener = listener;
    }

    /// Passes the newly committed records to the listener. Must be called after each step.
    void poll() {
        for (ClusterNode voter : voters) {
            long skewMs = voter.machine.clock().wallMs() - clock.wallMs();
            if (skewMs != 0) {
                skewsMs.add(skewMs);
            }
            long committed = voter.image().provenance().offset();
            if (committed >= nextOffset) {
                read(requireNonNull(voter.machine.disk().peek(SEGMENT)), committed);
            }
        }
    }

    private void read(byte[] segment, long lastOffset) {
        ByteBuf bytes = Unpooled.wrappedBuffer(segment);
        while (nextOffset <= lastOffset) {
            MetadataBatch batch = BatchCodec.read(bytes, position);
            position += batch.sizeBytes();
            nextOffset = batch.lastOffset() + 1;
            replay(batch);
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
        return LongStream.concat(LongStream.of(0), skewsMs.stream().mapToLong(Long::longValue))
                .map(skewMs -> wallMs - skewMs - SimClock.WALL_START_MS)
                .filter(ms -> ms >= 0 && ms <= clock.monotonicMs())
                .min()
                .orElseThrow();
    }
}

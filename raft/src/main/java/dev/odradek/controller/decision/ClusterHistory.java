package dev.odradek.controller.decision;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicsDelta;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.SnapshotContents;
import dev.odradek.raft.record.VersionedRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;

/// The cluster as the metadata log has it: what is committed, and what the active controller has
/// appended since. It follows the log on a standby controller too, so that taking over replays
/// nothing.
@OwnedBy("the controller's queue")
public final class ClusterHistory {
    /// An image, and where to find partitions in it.
    public record State(ClusterImage image, PartitionIndex partitions) {
        static final State EMPTY = new State(ClusterImage.EMPTY, PartitionIndex.EMPTY);

        State withProvenance(Provenance provenance) {
            return new State(image.withProvenance(provenance), partitions);
        }

        /// What a snapshot says, while it can be read; on any thread.
        public static State of(SnapshotContents snapshot) {
            var history = new ClusterHistory();
            history.loader.replaySnapshot(snapshot);
            return history.newest();
        }
    }

    /// The state after a batch that is not committed yet.
    private record Appended(long lastOffset, State state) {}

    private final ImageLoader loader = new ImageLoader((delta, _) -> keepIndex(delta.topics()));
    private final ArrayDeque<Appended> appended = new ArrayDeque<>();
    private PartitionIndex partitions = PartitionIndex.EMPTY;
    private State committed = State.EMPTY;

    /// With all that was appended.
    public State newest() {
        return new State(loader.image(), partitions);
    }

    public State committed() {
        return committed;
    }

    /// Whether the log ends within a metadata transaction.
    public boolean isInTransaction() {
        return loader.transactionStartOffset() >= 0;
    }

    /// Applies a batch, then has it appended: what cannot be replayed must not get into the log.
    /// When either fails, nothing has happened.
    ///
    /// @param baseOffset that the first record will have
    /// @param append gives the offset of the last record
    public long append(
            long baseOffset,
            int epoch,
            long nowMs,
            List<VersionedRecord> records,
            LongSupplier append) {
        var before = newest();
        long last;
        try {
            loader.replayBatch(baseOffset, baseOffset + records.size() - 1, epoch, nowMs, records);
            last = append.getAsLong();
        } catch (RuntimeException | Error e) {
            reset(before);
            throw e;
        }
        var state = newest().withProvenance(new Provenance(last, epoch, nowMs));
        reset(state);
        appended.add(new Appended(last, state));
        return last;
    }

    /// A batch was committed that this node appended, or that carries no records.
    public void commitOwn(CommittedBatch batch) {
        var state = committed;
        while (!appended.isEmpty() && appended.peek().lastOffset() <= batch.lastOffset()) {
            state = appended.remove().state();
        }
        committed =
                state.withProvenance(
                        new Provenance(
                                batch.lastOffset(), batch.epoch(), batch.appendTimestampMs()));
        if (appended.isEmpty()) {
            reset(committed);
        }
    }

    /// A batch was committed that another node appended.
    public void follow(CommittedBatch batch) {
        loader.replayBatch(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.epoch(),
                batch.appendTimestampMs(),
                batch.records());
        committed = newest();
    }

    /// What was appended and is not committed may never be: it is forgotten.
    public void forgetAppended() {
        appended.clear();
        reset(committed);
    }

    /// All that is known is replaced.
    public void replace(State state) {
        appended.clear();
        committed = state;
        reset(state);
    }

    private void keepIndex(TopicsDelta delta) {
        partitions = partitions.after(delta);
    }

    private void reset(State state) {
        loader.reset(state.image());
        partitions = state.partitions();
    }
}

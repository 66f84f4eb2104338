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

/// The cluster state in the metadata log: the committed state, and the changes that the active
/// controller has appended since. A standby controller also keeps the committed state up to date,
/// so that a failover needs no replay.
@OwnedBy("the controller's queue")
public final class ClusterHistory {
    /// An image with the index of its partitions.
    public record State(ClusterImage image, PartitionIndex partitions) {
        static final State EMPTY = new State(ClusterImage.EMPTY, PartitionIndex.EMPTY);

        State withProvenance(Provenance provenance) {
            return new State(image.withProvenance(provenance), partitions);
        }

        /// Loads the state from a snapshot. May be called from any thread, but only before the
        /// listener method that received `snapshot` returns.
        public static State of(SnapshotContents snapshot) {
            var history = new ClusterHistory();
            history.loader.replaySnapshot(snapshot);
            return history.newest();
        }
    }

    /// The state after a batch that is not committed yet.
    private record Appended(long lastOffset, State state) {}

    private final ImageLoader loader = new ImageLoader((delta, _) -> updateIndex(delta.topics()));
    private final ArrayDeque<Appended> appended = new ArrayDeque<>();
    private PartitionIndex partitions = PartitionIndex.EMPTY;
    private State committed = State.EMPTY;

    /// Returns the state that includes all appended records.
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

    /// Applies a batch and then appends it, so that records that cannot be replayed never reach the
    /// log. If either step fails, the state is unchanged.
    ///
    /// @param baseOffset the offset that the first record will have
    /// @param append appends the batch and returns the offset of its last record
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

    /// Advances the committed state to the end of a batch, without replaying it. The batch must
    /// have been appended by this node, or contain no metadata records.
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

    /// Replays a committed batch that another node appended.
    public void replayCommitted(CommittedBatch batch) {
        loader.replayBatch(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.epoch(),
                batch.appendTimestampMs(),
                batch.records());
        committed = newest();
    }

    /// Discards the uncommitted changes, which may never be committed.
    public void discardUncommitted() {
        appended.clear();
        reset(committed);
    }

    /// Replaces the entire state.
    public void replace(State state) {
        appended.clear();
        committed = state;
        reset(state);
    }

    private void updateIndex(TopicsDelta delta) {
        partitions = partitions.after(delta);
    }

    private void reset(State state) {
        loader.reset(state.image());
        partitions = state.partitions();
    }
}

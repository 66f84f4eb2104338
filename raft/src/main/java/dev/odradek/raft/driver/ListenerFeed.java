package dev.odradek.raft.driver;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.SnapshotReader;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The position of one [QuorumListener] in the metadata log. Not thread-safe: used only on the
/// quorum's task queue.
final class ListenerFeed {
    private static final long NOT_STARTED = -1;

    private final QuorumListener listener;
    private long nextOffset = NOT_STARTED;
    private @Nullable LeaderAndEpoch lastNotifiedLeader;

    ListenerFeed(QuorumListener listener) {
        this.listener = listener;
    }

    boolean isNew() {
        return nextOffset == NOT_STARTED;
    }

    long nextOffset() {
        return nextOffset;
    }

    /// Starts at the log start offset, if there is no snapshot.
    void startAt(long offset) {
        nextOffset = offset;
    }

    /// @param withRecords false to present the snapshot as empty
    void snapshot(OffsetAndEpoch id, SnapshotReader reader, boolean withRecords) {
        listener.onSnapshot(new Contents(id, reader, withRecords));
        nextOffset = id.offset();
    }

    void committed(MetadataBatch batch) {
        listener.onCommitted(toCommitted(batch));
        nextOffset = batch.lastOffset() + 1;
    }

    /// Notifies the listener of a leader change. A notification of this node's own leadership is
    /// delayed until the listener has received all records committed before its epoch.
    ///
    /// @param epochStartOffset the start offset of this node's epoch, or -1 if another node leads
    void leader(LeaderAndEpoch leader, long epochStartOffset) {
        boolean tooEarly = epochStartOffset >= 0 && nextOffset <= epochStartOffset;
        if (leader.equals(lastNotifiedLeader) || tooEarly) {
            return;
        }
        lastNotifiedLeader = leader;
        listener.onLeaderChange(leader);
    }

    private static CommittedBatch toCommitted(MetadataBatch batch) {
        return new CommittedBatch(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.epoch(),
                batch.appendTimestampMs(),
                batch.records(),
                batch.sizeBytes());
    }

    private record Contents(OffsetAndEpoch id, SnapshotReader reader, boolean withRecords)
            implements SnapshotContents {
        @Override
        public long lastContainedLogTimestampMs() {
            return reader.lastContainedLogTimestampMs();
        }

        @Override
        public Iterator<CommittedBatch> iterator() {
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return withRecords && reader.hasNext();
                }

                @Override
                public CommittedBatch next() {
                    return toCommitted(reader.next());
                }
            };
        }
    }
}

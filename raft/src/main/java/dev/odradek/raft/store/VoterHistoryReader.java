package dev.odradek.raft.store;

import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.RecordSerde;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the voter sets and `kraft.version` values from the latest snapshot and the log.
public final class VoterHistoryReader {
    private static final Logger log = LoggerFactory.getLogger(VoterHistoryReader.class);

    private final MetadataStore store;
    private final VoterHistory history;

    /// @param history receives the entries
    public VoterHistoryReader(MetadataStore store, VoterHistory history) {
        this.store = store;
        this.history = history;
    }

    /// Reads the snapshot and the rest of the log.
    ///
    /// @throws MetadataFileException if either is corrupt
    public void readAll() throws IOException {
        long snapshotEnd = readSnapshot();
        if (history.last().isEmpty() && store.startOffset() == 0) {
            readOmittedVoters(snapshotEnd);
        }
        readLog(snapshotEnd, store.end().offset());
    }

    /// A Kafka node that has truncated its log can overlook the voter records that it then fetches,
    /// and omit them from its snapshots. Kafka 4.0 cannot restart from such a snapshot, so the next
    /// one must have them again.
    private void readOmittedVoters(long snapshotEnd) {
        try {
            readLog(0, snapshotEnd);
        } catch (IOException | MetadataFileException e) {
            // The damage may hide a later voter set.
            history.clear();
            log.warn(
                    "The latest snapshot has no voters, and the log before it is unreadable. Using controller.quorum.bootstrap.servers to find the leader: {}",
                    e.getMessage());
        }
    }

    private void readLog(long fromOffset, long endOffset) throws IOException {
        var batches = new LogBatches(store, fromOffset);
        while (batches.nextOffset() < endOffset && batches.next()) {
            if (batches.isControl()) {
                MetadataBatch batch = batches.read(RecordSerde.Filter.ALL);
                long offset = batch.baseOffset();
                for (QuorumRecord record : batch.quorumRecords()) {
                    add(offset++, record);
                }
            }
        }
    }

    /// Reads only the snapshot.
    ///
    /// @return the snapshot's end offset, or the log start offset if there is no snapshot
    public long readSnapshot() throws IOException {
        OffsetAndEpoch latest = store.latestSnapshot();
        if (latest == null) {
            return store.startOffset();
        }
        try (var reader = store.snapshotFiles().open(latest)) {
            while (reader.hasNext()) {
                for (QuorumRecord record : reader.next().quorumRecords()) {
                    add(latest.offset() - 1, record);
                }
            }
        }
        return latest.offset();
    }

    private void add(long offset, QuorumRecord record) {
        switch (record) {
            case QuorumRecord.KraftVersion r -> history.kraftVersionAt(offset, r.version());
            case QuorumRecord.Voters r -> history.votersAt(offset, r.voters());
            case QuorumRecord.LeaderChange _,
                    QuorumRecord.SnapshotHeader _,
                    QuorumRecord.SnapshotFooter _,
                    QuorumRecord.Unknown _ -> {}
        }
    }
}

package dev.odradek.raft.simulation;

import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.QuorumListener;
import dev.odradek.raft.driver.SnapshotContents;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.ConfigRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A replica's state machine: a map of settings built from the committed records. Also writes
/// snapshots.
final class StateMachine implements QuorumListener {
    private static final int RECORDS_IN_BATCH = 20;

    private final Replica replica;
    private final Ledger ledger;
    private final Map<String, String> settings = new TreeMap<>();
    private @Nullable MetadataQuorum quorum;
    private OffsetAndEpoch end = new OffsetAndEpoch(0, 0);
    private long lastTimestampMs;
    private int leadsInEpoch = -1;

    StateMachine(Replica replica, Ledger ledger) {
        this.replica = replica;
        this.ledger = ledger;
    }

    /// Resets the state after a restart.
    void clear(MetadataQuorum quorum) {
        this.quorum = quorum;
        settings.clear();
        end = new OffsetAndEpoch(0, 0);
        leadsInEpoch = -1;
    }

    @Override
    public void onCommitted(CommittedBatch batch) {
        ledger.committed(replica, batch);
        apply(batch);
        end = new OffsetAndEpoch(batch.lastOffset() + 1, batch.epoch());
        lastTimestampMs = batch.appendTimestampMs();
        if (quorum != null && quorum.takeSnapshotRequest()) {
            writeSnapshot();
        }
    }

    @Override
    public void onSnapshot(SnapshotContents snapshot) {
        settings.clear();
        snapshot.forEach(this::apply);
        end = snapshot.id();
        lastTimestampMs = snapshot.lastContainedLogTimestampMs();
        ledger.loaded(replica, end.offset(), end.epoch(), settings);
    }

    private void apply(CommittedBatch batch) {
        for (VersionedRecord record : batch.records()) {
            if (record.message() instanceof ConfigRecord config) {
                settings.put(config.name(), String.valueOf(config.value()));
            }
        }
    }

    @Override
    public void onLeaderChange(LeaderAndEpoch leader) {
        leadsInEpoch = leader.isLeader(replica.id) ? leader.epoch() : -1;
        if (leads()) {
            ledger.leads(replica, leader.epoch(), end.offset());
        }
    }

    boolean leads() {
        return leadsInEpoch >= 0;
    }

    int leadsInEpoch() {
        return leadsInEpoch;
    }

    long endOffset() {
        return end.offset();
    }

    void writeSnapshot() {
        if (quorum == null || end.offset() == 0) {
            return;
        }
        List<List<VersionedRecord>> batches = new ArrayList<>();
        for (var setting : settings.entrySet()) {
            if (batches.isEmpty() || batches.getLast().size() == RECORDS_IN_BATCH) {
                batches.add(new ArrayList<>());
            }
            batches.getLast().add(setting(setting.getKey(), setting.getValue()));
        }
        quorum.writeSnapshot(end, lastTimestampMs, batches, _ -> {});
    }

    static VersionedRecord setting(String name, String value) {
        return VersionedRecord.of(
                new ConfigRecord().resourceType((byte) 4).resourceName("").name(name).value(value),
                0);
    }
}

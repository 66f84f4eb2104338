package dev.odradek.raft.simulation;

import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.metadata.ConfigRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks everything that any replica has reported as committed, and checks that no replica
/// contradicts it later. The records are named settings. Each batch is stored with a checksum of
/// all settings after it.
final class Ledger {
    static final NamedInvariant COMMITTED_PREFIX = NamedInvariant.of("CommittedPrefixIdentical");
    static final NamedInvariant SNAPSHOT = NamedInvariant.of("SnapshotIsCommittedState");
    static final NamedInvariant APPLIED = NamedInvariant.of("LeaderHasAppliedAll");

    private final TreeMap<Long, Entry> entries = new TreeMap<>();
    private final Map<String, String> settings = new TreeMap<>();
    private long sum;

    record Entry(long baseOffset, long lastOffset, int epoch, int recordsHash, long sum) {}

    /// Checks and records a committed batch that a replica received.
    void committed(Replica replica, CommittedBatch batch) {
        Entry known = entries.get(batch.baseOffset());
        int hash = hash(batch.records());
        if (known != null) {
            ViolationException.check(
                    known.lastOffset == batch.lastOffset()
                            && known.epoch == batch.epoch()
                            && known.recordsHash == hash,
                    COMMITTED_PREFIX,
                    "%s has %s where %s was committed",
                    replica,
                    batch,
                    known);
            return;
        }
        ViolationException.check(
                batch.baseOffset() == end(),
                COMMITTED_PREFIX,
                "%s has %s, but the committed log ends at %d",
                replica,
                batch,
                end());
        for (VersionedRecord record : batch.records()) {
            if (record.message() instanceof ConfigRecord config) {
                sum -= sumOf(config.name(), settings.get(config.name()));
                sum += sumOf(config.name(), config.value());
                settings.put(config.name(), String.valueOf(config.value()));
            }
        }
        entries.put(
                batch.baseOffset(),
                new Entry(batch.baseOffset(), batch.lastOffset(), batch.epoch(), hash, sum));
    }

    /// Checks a snapshot that a replica loaded.
    void loaded(Replica replica, long endOffset, int epoch, Map<String, String> contents) {
        Map.Entry<Long, Entry> last = entries.lowerEntry(endOffset);
        if (last == null) {
            ViolationException.check(
                    contents.isEmpty(),
                    SNAPSHOT,
                    "%s loaded a snapshot with records that were never committed",
                    replica);
            return;
        }
        long loaded = 0;
        for (var setting : contents.entrySet()) {
            loaded += sumOf(setting.getKey(), setting.getValue());
        }
        Entry entry = last.getValue();
        ViolationException.check(
                entry.lastOffset + 1 == endOffset && entry.epoch == epoch && entry.sum == loaded,
                SNAPSHOT,
                "%s loaded a snapshot with end offset %d and epoch %d that differs from the"
                        + " state after %s",
                replica,
                endOffset,
                epoch,
                entry);
    }

    /// Checks that a new leader has applied everything that was committed in earlier epochs.
    void leads(Replica replica, int epoch, long appliedOffset) {
        Map.Entry<Long, Entry> next = entries.ceilingEntry(appliedOffset);
        ViolationException.check(
                next == null || next.getValue().epoch >= epoch,
                APPLIED,
                "%s leads in epoch %d but has applied only up to offset %d, missing %s",
                replica,
                epoch,
                appliedOffset,
                next);
    }

    /// The offset after the last record that is known to be committed.
    long end() {
        return entries.isEmpty() ? 0 : entries.lastEntry().getValue().lastOffset + 1;
    }

    int lastEpoch() {
        return entries.isEmpty() ? 0 : entries.lastEntry().getValue().epoch;
    }

    private static int hash(List<VersionedRecord> records) {
        int hash = 1;
        for (VersionedRecord record : records) {
            hash = hash * 31 + record.message().toString().hashCode();
        }
        return hash;
    }

    private static long sumOf(String name, @Nullable String value) {
        return value == null ? 0 : (name.hashCode() * 0x9E3779B97F4A7C15L) ^ value.hashCode() * 31L;
    }
}

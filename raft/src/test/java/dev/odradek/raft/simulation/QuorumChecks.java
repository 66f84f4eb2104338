package dev.odradek.raft.simulation;

import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The invariants that are checked for every replica after every event.
final class QuorumChecks {
    /// All replicas agree on the leader of each epoch.
    static final NamedInvariant ONE_LEADER_PER_EPOCH = NamedInvariant.of("OneLeaderPerEpoch");

    /// A new leader has all committed records.
    static final NamedInvariant LEADER_COMPLETENESS = NamedInvariant.of("LeaderCompleteness");

    /// A replica's epoch never decreases, even across restarts.
    static final NamedInvariant MONOTONE_EPOCH = NamedInvariant.of("MonotoneEpoch");

    /// A leader does not advance the high watermark until it commits a record of its own epoch.
    static final NamedInvariant OWN_EPOCH_COMMITTED = NamedInvariant.of("OwnEpochCommitted");

    /// A replica's high watermark never decreases.
    static final NamedInvariant MONOTONE_HIGH_WATERMARK =
            NamedInvariant.of("MonotoneHighWatermark");

    /// A replica's log end offset is never below its high watermark.
    static final NamedInvariant NO_TRUNCATION_BELOW_HIGH_WATERMARK =
            NamedInvariant.of("NoTruncationBelowHighWatermark");

    /// A snapshot covers all records before the log start offset.
    static final NamedInvariant SNAPSHOT_AT_LOG_START = NamedInvariant.of("SnapshotAtLogStart");

    private final Ledger ledger;
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final Map<Integer, Integer> ledBefore = new HashMap<>();
    private int newestEpoch;

    QuorumChecks(Ledger ledger) {
        this.ledger = ledger;
    }

    /// @throws ViolationException if an invariant is violated
    void check(Replica replica) {
        checkOneLeaderPerEpoch(replica, quorum(replica).leader());
        checkLeaderCompleteness(replica);
        checkMonotoneEpoch(replica);
        checkOwnEpochCommitted(replica);
        checkMonotoneHighWatermark(replica);
        checkNoTruncationBelowHighWatermark(replica);
        checkSnapshotAtLogStart(replica);
    }

    void checkOneLeaderPerEpoch(Replica replica, LeaderAndEpoch leader) {
        if (leader.isKnown()) {
            Integer known = leaders.putIfAbsent(leader.epoch(), leader.leaderId());
            ViolationException.check(
                    known == null || known == leader.leaderId(),
                    ONE_LEADER_PER_EPOCH,
                    "%s reports %s, but another replica reported leader %s",
                    replica,
                    leader,
                    known);
        }
    }

    private void checkLeaderCompleteness(Replica replica) {
        LeaderAndEpoch leader = quorum(replica).leader();
        if (leader.isLeader(replica.id) && leader.epoch() > newestEpoch) {
            newestEpoch = leader.epoch();
            ViolationException.check(
                    store(replica).end().offset() >= ledger.end(),
                    LEADER_COMPLETENESS,
                    "%s leads in epoch %d with log end %s, but the committed log ends at %d",
                    replica,
                    leader.epoch(),
                    store(replica).end(),
                    ledger.end());
        }
    }

    private static void checkMonotoneEpoch(Replica replica) {
        int epoch = quorum(replica).leader().epoch();
        ViolationException.check(
                epoch >= replica.epoch,
                MONOTONE_EPOCH,
                "the epoch of %s decreased from %d to %d",
                replica,
                replica.epoch,
                epoch);
        replica.epoch = epoch;
    }

    private void checkOwnEpochCommitted(Replica replica) {
        LeaderAndEpoch leader = quorum(replica).leader();
        if (!leader.isLeader(replica.id)) {
            return;
        }
        Integer before = ledBefore.put(replica.id, leader.epoch());
        long highWatermark = quorum(replica).highWatermark();
        if (before != null && before == leader.epoch() && highWatermark > replica.highWatermark) {
            OffsetAndEpoch earlier = store(replica).endOfEpoch(leader.epoch() - 1);
            ViolationException.check(
                    earlier.offset() < highWatermark,
                    OWN_EPOCH_COMMITTED,
                    "%s leads in epoch %d and committed up to offset %d without a record of"
                            + " that epoch",
                    replica,
                    leader.epoch(),
                    highWatermark);
        }
    }

    private static void checkMonotoneHighWatermark(Replica replica) {
        long highWatermark = quorum(replica).highWatermark();
        ViolationException.check(
                highWatermark >= replica.highWatermark,
                MONOTONE_HIGH_WATERMARK,
                "the high watermark of %s decreased from %d to %d",
                replica,
                replica.highWatermark,
                highWatermark);
        replica.highWatermark = highWatermark;
    }

    private static void checkNoTruncationBelowHighWatermark(Replica replica) {
        long end = store(replica).log().endOffset();
        ViolationException.check(
                end >= quorum(replica).highWatermark(),
                NO_TRUNCATION_BELOW_HIGH_WATERMARK,
                "the log of %s ends at %d, below its high watermark %d",
                replica,
                end,
                quorum(replica).highWatermark());
    }

    private static void checkSnapshotAtLogStart(Replica replica) {
        long start = store(replica).startOffset();
        if (start > 0) {
            OffsetAndEpoch latest = store(replica).latestSnapshot();
            ViolationException.check(
                    latest != null && latest.offset() >= start,
                    SNAPSHOT_AT_LOG_START,
                    "the log of %s starts at %d, but its latest snapshot is %s",
                    replica,
                    start,
                    latest == null ? "none" : latest);
        }
    }

    private static MetadataQuorum quorum(Replica replica) {
        return Objects.requireNonNull(replica.quorum);
    }

    private static MetadataStore store(Replica replica) {
        return Objects.requireNonNull(replica.store);
    }
}

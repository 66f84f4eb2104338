package dev.odradek.raft.simulation;

import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.sim.ViolationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An invariant that is checked for every replica after every event. The class name is the
/// invariant's name.
interface QuorumInvariant {
    /// @throws ViolationException if the invariant is violated
    void check(QuorumWorld world, Replica replica);

    /// Returns new instances of all invariants, for one run.
    static List<QuorumInvariant> all() {
        return List.of(
                new OneLeaderPerEpoch(),
                new LeaderCompleteness(),
                new MonotoneEpoch(),
                new OwnEpochCommitted(),
                new MonotoneHighWatermark(),
                new NoTruncationBelowHighWatermark(),
                new SnapshotAtLogStart());
    }

    static String nameOf(Class<? extends QuorumInvariant> invariant) {
        return invariant.getSimpleName();
    }

    private static void check(
            boolean holds, QuorumInvariant invariant, String format, @Nullable Object... values) {
        if (!holds) {
            throw new ViolationException(nameOf(invariant.getClass()), format, values);
        }
    }

    private static MetadataQuorum quorum(Replica replica) {
        return Objects.requireNonNull(replica.quorum);
    }

    private static MetadataStore store(Replica replica) {
        return Objects.requireNonNull(replica.store);
    }

    /// All replicas agree on the leader of each epoch.
    final class OneLeaderPerEpoch implements QuorumInvariant {
        private final Map<Integer, Integer> leaders = new HashMap<>();

        @Override
        public void check(QuorumWorld world, Replica replica) {
            LeaderAndEpoch leader = quorum(replica).leader();
            if (leader.isKnown()) {
                Integer known = leaders.putIfAbsent(leader.epoch(), leader.leaderId());
                QuorumInvariant.check(
                        known == null || known == leader.leaderId(),
                        this,
                        "%s reports %s, but another replica reported leader %s",
                        replica,
                        leader,
                        known);
            }
        }
    }

    /// A new leader has all committed records.
    final class LeaderCompleteness implements QuorumInvariant {
        private int newestEpoch;

        @Override
        public void check(QuorumWorld world, Replica replica) {
            LeaderAndEpoch leader = quorum(replica).leader();
            if (leader.isLeader(replica.id) && leader.epoch() > newestEpoch) {
                newestEpoch = leader.epoch();
                QuorumInvariant.check(
                        store(replica).end().offset() >= world.ledger.end(),
                        this,
                        "%s leads in epoch %d with log end %s, but the committed log ends at %d",
                        replica,
                        leader.epoch(),
                        store(replica).end(),
                        world.ledger.end());
            }
        }
    }

    /// A replica's epoch never decreases, even across restarts.
    final class MonotoneEpoch implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            int epoch = quorum(replica).leader().epoch();
            QuorumInvariant.check(
                    epoch >= replica.epoch,
                    this,
                    "the epoch of %s decreased from %d to %d",
                    replica,
                    replica.epoch,
                    epoch);
            replica.epoch = epoch;
        }
    }

    /// A leader does not advance the high watermark until it commits a record of its own epoch.
    final class OwnEpochCommitted implements QuorumInvariant {
        private final Map<Integer, Integer> ledBefore = new HashMap<>();

        @Override
        public void check(QuorumWorld world, Replica replica) {
            LeaderAndEpoch leader = quorum(replica).leader();
            if (!leader.isLeader(replica.id)) {
                return;
            }
            Integer before = ledBefore.put(replica.id, leader.epoch());
            long highWatermark = quorum(replica).highWatermark();
            if (before != null
                    && before == leader.epoch()
                    && highWatermark > replica.highWatermark) {
                OffsetAndEpoch earlier = store(replica).endOfEpoch(leader.epoch() - 1);
                QuorumInvariant.check(
                        earlier.offset() < highWatermark,
                        this,
                        "%s leads in epoch %d and committed up to offset %d without a record of"
                                + " that epoch",
                        replica,
                        leader.epoch(),
                        highWatermark);
            }
        }
    }

    /// A replica's high watermark never decreases.
    final class MonotoneHighWatermark implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            long highWatermark = quorum(replica).highWatermark();
            QuorumInvariant.check(
                    highWatermark >= replica.highWatermark,
                    this,
                    "the high watermark of %s decreased from %d to %d",
                    replica,
                    replica.highWatermark,
                    highWatermark);
            replica.highWatermark = highWatermark;
        }
    }

    /// A replica's log end offset is never below its high watermark.
    final class NoTruncationBelowHighWatermark implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            long end = store(replica).log().endOffset();
            QuorumInvariant.check(
                    end >= quorum(replica).highWatermark(),
                    this,
                    "the log of %s ends at %d, below its high watermark %d",
                    replica,
                    end,
                    quorum(replica).highWatermark());
        }
    }

    /// A snapshot covers all records before the log start offset.
    final class SnapshotAtLogStart implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            long start = store(replica).startOffset();
            if (start > 0) {
                OffsetAndEpoch latest = store(replica).latestSnapshot();
                QuorumInvariant.check(
                        latest != null && latest.offset() >= start,
                        this,
                        "the log of %s starts at %d, but its latest snapshot is %s",
                        replica,
                        start,
                        latest == null ? "none" : latest);
            }
        }
    }
}

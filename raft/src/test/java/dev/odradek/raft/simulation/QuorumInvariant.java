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

/// Something that holds for every replica after every event. Its class is its name.
interface QuorumInvariant {
    /// @throws ViolationException when it does not hold
    void check(QuorumWorld world, Replica replica);

    /// New ones, for one run.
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

    /// Nobody ever hears of two leaders of one epoch.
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
                        "%s knows %s, somebody else node %s",
                        replica,
                        leader,
                        known);
            }
        }
    }

    /// Who begins to lead has all that was committed before.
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
                        "%s leads in epoch %d with a log up to %s, committed is all up to %d",
                        replica,
                        leader.epoch(),
                        store(replica).end(),
                        world.ledger.end());
            }
        }
    }

    /// A replica's epoch never goes back, not in its next life either.
    final class MonotoneEpoch implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            int epoch = quorum(replica).leader().epoch();
            QuorumInvariant.check(
                    epoch >= replica.epoch,
                    this,
                    "%s goes from epoch %d to %d",
                    replica,
                    replica.epoch,
                    epoch);
            replica.epoch = epoch;
        }
    }

    /// A leader commits nothing before a record of its own epoch.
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
                        "%s leads in epoch %d, and has committed all up to %d with nothing of it",
                        replica,
                        leader.epoch(),
                        highWatermark);
            }
        }
    }

    /// What a replica calls committed stays so.
    final class MonotoneHighWatermark implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            long highWatermark = quorum(replica).highWatermark();
            QuorumInvariant.check(
                    highWatermark >= replica.highWatermark,
                    this,
                    "%s goes from %d to %d",
                    replica,
                    replica.highWatermark,
                    highWatermark);
            replica.highWatermark = highWatermark;
        }
    }

    /// A log holds all that its replica calls committed.
    final class NoTruncationBelowHighWatermark implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            long end = store(replica).log().endOffset();
            QuorumInvariant.check(
                    end >= quorum(replica).highWatermark(),
                    this,
                    "the log of %s ends at %d, committed is all up to %d",
                    replica,
                    end,
                    quorum(replica).highWatermark());
        }
    }

    /// What a log lacks at its start a snapshot has.
    final class SnapshotAtLogStart implements QuorumInvariant {
        @Override
        public void check(QuorumWorld world, Replica replica) {
            long start = store(replica).startOffset();
            if (start > 0) {
                OffsetAndEpoch latest = store(replica).latestSnapshot();
                QuorumInvariant.check(
                        latest != null && latest.offset() >= start,
                        this,
                        "the log of %s starts at %d, its latest snapshot is %s",
                        replica,
                        start,
                        latest == null ? "none" : latest);
            }
        }
    }
}

package dev.odradek.raft.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The leader's view of the other replicas in its epoch: their progress, the resulting high
/// watermark, and whether a majority is still fetching. Source: KIP-595, KIP-835 (check quorum),
/// Kafka class LeaderState.
final class LeaderState {
    static final long UNKNOWN = -1;

    private static final int OBSERVER_SESSION_TIMEOUT_MS = 300_000;

    private final ReplicaKey local;
    private final long epochStartOffset;
    private final int checkQuorumMs;
    private final int beginEpochMs;
    private final TreeMap<Integer, ReplicaState> voters = new TreeMap<>();
    private final TreeMap<ReplicaKey, ReplicaState> observers = new TreeMap<>();
    private final Set<Integer> contactedVoters = new TreeSet<>();
    private long checkQuorumDeadlineMs;
    private long beginEpochAtMs;
    private long highWatermark = UNKNOWN;
    private VoterSet describedVoters;

    LeaderState(
            VoterNode local,
            VoterSet voterSet,
            long epochStartOffset,
            int fetchTimeoutMs,
            long nowMs) {
        this.local = local.key();
        this.describedVoters = voterSet.withUpdatedVoter(local);
        this.epochStartOffset = epochStartOffset;
        this.checkQuorumMs = fetchTimeoutMs * 3 / 2;
        this.beginEpochMs = fetchTimeoutMs / 2;
        this.checkQuorumDeadlineMs = nowMs + checkQuorumMs;
        this.beginEpochAtMs = nowMs;
        for (VoterNode voter : voterSet.voters()) {
            voters.put(voter.key().id(), new ReplicaState(voter.key(), voter.endpoints()));
        }
    }

    /// Returns the high watermark, or [#UNKNOWN] until a record of this epoch is committed.
    long highWatermark() {
        return highWatermark;
    }

    /// @return whether the high watermark moved
    boolean flushed(long endOffset) {
        progress(local).leaderFlushed(endOffset);
        return maybeAdvance();
    }

    /// Records a fetch at `offset`. The replica has all earlier records, and has flushed them if it
    /// is a voter.
    void fetched(ReplicaKey replica, long offset, long leaderEnd, long nowMs) {
        if (replica.id() < 0) {
            return;
        }
        progress(replica).fetched(offset, leaderEnd, nowMs);
        recordContact(replica, nowMs);
        if (isVoter(replica)) {
            maybeAdvance();
        }
    }

    void onRequestArrived(ReplicaKey replica, long nowMs) {
        ReplicaState known = known(replica);
        if (known != null) {
            known.lastRequestMs = nowMs;
        }
    }

    /// A replica learns the advertised address from a response, so the absence of its report counts
    /// only once it has a record of this epoch and a high watermark. Kafka never reports, but it
    /// fetches from the advertised address.
    void onFetchArrived(RaftEvent.FetchRequested e, long nowMs) {
        onRequestArrived(e.replica(), nowMs);
        ReplicaState known = known(e.replica());
        if (known != null && e.missesAdvertised()) {
            known.leaderAddress = ReplicaState.LeaderAddress.MISSED;
        } else if (known != null && e.lastEpoch() == e.epoch() && e.highWatermark() >= 0) {
            known.leaderAddress = ReplicaState.LeaderAddress.REACHED;
        }
    }

    /// Returns the state of a voter or an observer, or null if it has none.
    @Nullable ReplicaState known(ReplicaKey replica) {
        return isVoter(replica) ? voters.get(replica.id()) : observers.get(replica);
    }

    /// Returns the IDs of the other voters in `voterSet` that fail a test. The list is empty if the
    /// rest are a majority.
    List<Integer> missingForMajority(VoterSet voterSet, Predicate<ReplicaState> test) {
        var missing = new ArrayList<Integer>();
        for (int id : voterSet.ids()) {
            ReplicaState voter = voters.get(id);
            if (id != local.id() && (voter == null || !test.test(voter))) {
                missing.add(id);
            }
        }
        return voterSet.size() - missing.size() > voterSet.size() / 2 ? List.of() : missing;
    }

    /// Records contact from a voter for the check-quorum timer.
    void recordContact(ReplicaKey replica, long nowMs) {
        if (!isVoter(replica) || replica.id() == local.id()) {
            return;
        }
        contactedVoters.add(replica.id());
        int needed = voters.size() / 2 + 1 - (voters.containsKey(local.id()) ? 1 : 0);
        if (contactedVoters.size() >= needed) {
            contactedVoters.clear();
            checkQuorumDeadlineMs = nowMs + checkQuorumMs;
        }
    }

    /// Returns the time at which the leader resigns unless a majority has contacted it.
    long checkQuorumDeadlineMs() {
        return isAlone() ? Long.MAX_VALUE : checkQuorumDeadlineMs;
    }

    long beginEpochAtMs() {
        return isAlone() ? Long.MAX_VALUE : beginEpochAtMs;
    }

    private boolean isAlone() {
        return voters.size() == 1 && voters.containsKey(local.id());
    }

    /// Returns the voters with the directory IDs, endpoints and supported versions that they
    /// reported to this leader. The upgrade to `kraft.version` 1 needs this set, because at version
    /// 0 the log has no voter records.
    VoterSet describedVoters() {
        return describedVoters;
    }

    void describedVoters(VoterSet voterSet) {
        describedVoters = voterSet;
    }

    /// Returns the voters that need a BeginQuorumEpoch request because they are not fetching, and
    /// schedules the next check.
    List<ReplicaState> takeNonFetchingVoters(long nowMs) {
        var nonFetching = new ArrayList<ReplicaState>();
        for (ReplicaState voter : voters.values()) {
            if (voter.key().id() != local.id()
                    && (voter.lastFetchMs() < 0 || nowMs - voter.lastFetchMs() >= beginEpochMs)) {
                nonFetching.add(voter);
            }
        }
        beginEpochAtMs = nowMs + beginEpochMs;
        return nonFetching;
    }

    /// Returns the other voters, sorted by descending log end offset.
    List<ReplicaKey> successors() {
        var keys = new ArrayList<ReplicaKey>();
        for (ReplicaState voter : byEndOffset()) {
            if (!voter.key().matches(local)) {
                keys.add(voter.key());
            }
        }
        return keys;
    }

    /// Applies a changed voter set, which takes effect as soon as it is in the log.
    ///
    /// @return whether the high watermark moved
    boolean votersChanged(VoterSet voterSet, long nowMs) {
        if (isAlone()) {
            // The check-quorum timer was not running while the leader was the only voter.
            checkQuorumDeadlineMs = nowMs + checkQuorumMs;
        }
        var before = new TreeMap<>(voters);
        voters.clear();
        for (VoterNode voter : voterSet.voters()) {
            ReplicaState known = before.get(voter.key().id());
            if (known != null && known.key().matches(voter.key())) {
                before.remove(voter.key().id());
            } else {
                known = observers.remove(voter.key());
            }
            ReplicaState progress =
                    known == null ? new ReplicaState(voter.key(), List.of()) : known;
            progress.describe(voter.key(), voter.endpoints());
            voters.put(voter.key().id(), progress);
        }
        for (ReplicaState former : before.values()) {
            former.describe(former.key(), List.of());
            observers.putIfAbsent(former.key(), former);
        }
        return maybeAdvance();
    }

    Map<Integer, ReplicaState> voters() {
        return voters;
    }

    /// Returns the observers, after removing those that have not fetched for five minutes.
    Map<ReplicaKey, ReplicaState> observers(long nowMs) {
        observers
                .values()
                .removeIf(p ->
                        nowMs - p.lastFetchMs() >= OBSERVER_SESSION_TIMEOUT_MS
                                && !p.key().equals(local));
        return observers;
    }

    /// Whether an observer has reached the log end at some point, and has fetched since `sinceMs`.
    boolean hasObserverCaughtUp(ReplicaKey replica, long sinceMs) {
        ReplicaState progress = observers.get(replica);
        return progress != null
                && progress.lastCaughtUpMs() >= 0
                && progress.lastFetchMs() > sinceMs;
    }

    boolean isVoter(ReplicaKey replica) {
        ReplicaState voter = voters.get(replica.id());
        return voter != null && voter.key().matches(replica);
    }

    private ReplicaState progress(ReplicaKey replica) {
        ReplicaState voter = voters.get(replica.id());
        if (voter != null && voter.key().matches(replica)) {
            return voter;
        }
        return observers.computeIfAbsent(replica, key -> new ReplicaState(key, List.of()));
    }

    /// Advances the high watermark to the offset that a majority has replicated, once that includes
    /// a record of this epoch. A leader must not commit records of earlier epochs only by counting
    /// replicas (Raft §5.4.2).
    ///
    /// @return whether the high watermark moved
    private boolean maybeAdvance() {
        long byMajority = majorityEndOffset();
        if (byMajority <= epochStartOffset || byMajority <= highWatermark) {
            return false;
        }
        if (highWatermark == UNKNOWN) {
            QuorumMoment.EPOCH_START_COMMITTED.reach();
        }
        highWatermark = byMajority;
        return true;
    }

    private long majorityEndOffset() {
        return byEndOffset().get(voters.size() / 2).endOffset();
    }

    private List<ReplicaState> byEndOffset() {
        var sorted = new ArrayList<>(voters.values());
        sorted.sort(Comparator.comparingLong(ReplicaState::endOffset).reversed());
        return sorted;
    }
}

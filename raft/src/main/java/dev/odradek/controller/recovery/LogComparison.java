package dev.odradek.controller.recovery;

import dev.odradek.controller.decision.LeaderChoice;
import dev.odradek.controller.decision.ReplicaLogs.Awaited;
import dev.odradek.controller.decision.ReplicaLogs.Ballot;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides one election from the logs that have been reported so far.
///
/// A *witness* is a replica that had all committed records until its broker restarted uncleanly.
/// Records are lost only from the end of a log, so if any witness has lost none, the witness whose
/// log ends last has them all. Any other replica wins only if it adds to the witnesses' records.
final class LogComparison {
    /// How long a minority of the replicas waits for absent ones that are not witnesses.
    static final long MINORITY_WAIT_MS = 300_000;

    /// How long an unclean election waits for the reports of live brokers.
    static final long LIVE_WAIT_MS = 5_000;

    /// The reason why a candidate's log is unknown.
    enum Unknown {
        /// Its broker is down, or has not reported yet.
        PENDING,
        /// Its log directory has failed or was replaced.
        OFFLINE,
        /// Its broker does not report logs, as Kafka does not.
        UNSUPPORTED
    }

    private final Ballot ballot;
    private final @Nullable Set<Integer> witnesses;
    private final Map<Integer, LogEnd> ends = new LinkedHashMap<>();
    private final Map<Integer, Unknown> unknown = new LinkedHashMap<>();

    /// @param witnesses null if any replica may be one
    LogComparison(Ballot ballot, @Nullable Set<Integer> witnesses) {
        this.ballot = ballot;
        this.witnesses = witnesses;
    }

    void add(int replica, LogEnd end) {
        ends.put(replica, end);
    }

    void add(int replica, Unknown reason) {
        unknown.put(replica, reason);
    }

    /// @param waitedMs the time since the first attempt
    LeaderChoice decide(long waitedMs) {
        if (ends.size() + unknown.size() == 1
                || unknown.get(ballot.nominee()) == Unknown.UNSUPPORTED) {
            return new LeaderChoice.Elect(ballot.nominee(), true);
        }
        int best = best();
        List<Integer> awaited =
                unknown.keySet().stream().filter(id -> isAwaited(id, best, waitedMs)).toList();
        if (!awaited.isEmpty()) {
            return new LeaderChoice.Wait(awaited);
        }
        if (ballot.awaited() != Awaited.ALL && hasLostRecords(best) && !unknown.isEmpty()) {
            return new LeaderChoice.Elect(unknown.keySet().iterator().next(), true);
        }
        return ballot.isLive().test(best)
                ? new LeaderChoice.Elect(best, true)
                : new LeaderChoice.Wait(List.of(best));
    }

    /// Among equal logs, prefers a live replica, then an undamaged one, and then the nominee.
    private int best() {
        int best = ballot.nominee();
        LogEnd bestEnd = ends.get(best);
        if (bestEnd == null) {
            return best;
        }
        for (var each : ends.entrySet()) {
            LogEnd end = each.getValue();
            boolean isBetter =
                    isDiverged(best, bestEnd)
                            || end.isAheadOf(bestEnd)
                            || (!bestEnd.isAheadOf(end) && fitness(each.getKey()) > fitness(best));
            if (isBetter && !isDiverged(each.getKey(), end)) {
                best = each.getKey();
                bestEnd = end;
            }
        }
        return best;
    }

    private int fitness(int replica) {
        return (ballot.isLive().test(replica) ? 2 : 0) + (hasLostRecords(replica) ? 0 : 1);
    }

    private boolean isDiverged(int replica, LogEnd end) {
        return !isKnownWitness(replica)
                && ends.entrySet().stream()
                        .anyMatch(each ->
                                isKnownWitness(each.getKey())
                                        && end.wouldOverwrite(each.getValue()));
    }

    private boolean isAwaited(int replica, int best, long waitedMs) {
        Unknown reason = Objects.requireNonNull(unknown.get(replica));
        return switch (ballot.awaited()) {
            case NONE -> false;
            case LIVE -> reason == Unknown.PENDING && waitedMs < LIVE_WAIT_MS;
            case ALL ->
                    switch (reason) {
                        case PENDING ->
                                ballot.isLive().test(replica)
                                        || witnesses == null
                                        || isKnownWitness(replica)
                                        || !hasUndamagedWitness()
                                        || (!hasMajority() && waitedMs < MINORITY_WAIT_MS);
                        case OFFLINE -> !hasUndamagedWitness();
                        case UNSUPPORTED -> hasLostRecords(best);
                    };
        };
    }

    private boolean isKnownWitness(int replica) {
        return (witnesses != null && witnesses.contains(replica))
                || ballot.partition().lastKnownElr().contains(replica)
                || ballot.partition().isr().contains(replica);
    }

    private boolean hasUndamagedWitness() {
        return ends.keySet().stream().anyMatch(id -> isKnownWitness(id) && !hasLostRecords(id));
    }

    private boolean hasLostRecords(int replica) {
        return ends.get(replica) instanceof LogEnd end && end.hasLostRecords();
    }

    /// Ignores the replicas that are being added, so that a reassignment delays no election.
    private boolean hasMajority() {
        long absent =
                unknown.keySet().stream()
                        .filter(id ->
                                unknown.get(id) == Unknown.PENDING
                                        && !ballot.partition().isJoining(id))
                        .count();
        return ends.size() > absent;
    }

    /// Whether any two reported logs end differently.
    boolean logsDiffer() {
        return ends.values().stream().map(LogEnd::endOffset).distinct().count() > 1;
    }

    @Override
    public String toString() {
        return ends.entrySet().stream()
                .map(each -> "broker " + each.getKey() + " at " + each.getValue())
                .collect(Collectors.joining(", ", "[", "]"));
    }
}

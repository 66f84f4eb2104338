package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.PlanInput;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides which brokers are dead, and explains why the replicas of other absent brokers are not
/// rebuilt yet (`NoEarlyRebuild`).
///
/// If a whole rack of several brokers or over a third of all brokers is gone, the cause is probably
/// the network, and copying would fill the survivors. Then only the operator's `drain` declares a
/// broker dead.
final class Outages {
    /// The next value of [PlannerMemory#lostSinceMs()].
    final Map<Integer, Long> lostSinceMs = new TreeMap<>();

    private final PlanInput input;
    private final Obstacles obstacles;

    /// The brokers that count toward the brake, although they are empty and may be long retired.
    private final List<Integer> emptyAndGone;

    Outages(Projection cluster, Obstacles obstacles) {
        this.obstacles = obstacles;
        input = cluster.input;
        emptyAndGone =
                Phrases.ids(
                        cluster.brokers(each ->
                                each.isGone && !each.isDraining && each.hostedReplicas == 0));
        // A broker that was drained and then stopped has left the cluster.
        String brake =
                brake(
                        cluster.brokers(each ->
                                !(each.isGone && each.isDraining && each.hostedReplicas == 0)));
        for (ProjectedBroker broker : cluster.brokers) {
            if (broker.isGone) {
                judgeGone(broker, brake);
                continue;
            }
            if (broker.lostReplicas > 0) {
                judgeLost(broker);
            }
            if (broker.isStarting && broker.strandedReplicas > 0) {
                explainStranded(broker);
            }
        }
    }

    /// Returns the reason for not rebuilding, or null if there is none.
    private static @Nullable String brake(List<ProjectedBroker> brokers) {
        var gone = brokers.stream().filter(broker -> broker.isGone).toList();
        if (gone.size() * 3 > brokers.size()) {
            return "over a third of the brokers are gone ("
                    + gone.size()
                    + " of "
                    + brokers.size()
                    + ")";
        }
        for (ProjectedBroker broker : gone) {
            var rack = brokers.stream().filter(each -> each.rack == broker.rack).toList();
            if (broker.rackName() != null
                    && rack.size() > 1
                    && rack.stream().allMatch(each -> each.isGone)) {
                return "all brokers of rack " + broker.rackName() + " are gone";
            }
        }
        return null;
    }

    private void judgeGone(ProjectedBroker broker, @Nullable String brake) {
        Long fencedMs = input.conditions().fencedSinceMs().get(broker.id);
        long sinceMs =
                fencedMs != null
                        ? fencedMs
                        : broker.registration == null ? lostSince(broker) : input.nowMs();
        long remainingMs = remainingMs(sinceMs);
        broker.isDead = broker.isDraining || (remainingMs <= 0 && brake == null);
        if (broker.isDead || broker.hostedReplicas == 0) {
            return;
        }
        String state =
                "Broker "
                        + broker.id
                        + (broker.registration == null ? " is not registered" : " is fenced");
        String explanation =
                brake == null
                        ? state
                                + ". Its replicas are rebuilt in "
                                + Phrases.minutes(remainingMs)
                                + " unless it returns. To rebuild them now, add it to odradek.balancer.drain."
                        : state
                                + ", but its replicas are not rebuilt, because "
                                + brake
                                + ", which suggests a network fault. If the broker will not return, add it to odradek.balancer.drain."
                                + retirementHint();
        obstacles.add(
                new Obstacle(
                        Goal.REBUILD,
                        broker.id,
                        broker.hostedReplicas,
                        remainingMs <= 0,
                        explanation));
    }

    private String retirementHint() {
        return emptyAndGone.isEmpty()
                ? ""
                : " Brokers "
                        + emptyAndGone
                        + " have no replicas, but count as gone until they are unregistered.";
    }

    /// A broker withdraws replicas from a full or stalled directory, and restores them when the
    /// directory recovers. They therefore get as much time as a fenced broker.
    private void judgeLost(ProjectedBroker broker) {
        long remainingMs = remainingMs(lostSince(broker));
        broker.isLossFinal = remainingMs <= 0;
        if (!broker.isLossFinal) {
            obstacles.add(
                    new Obstacle(
                            Goal.REBUILD,
                            broker.id,
                            broker.lostReplicas,
                            false,
                            "Broker "
                                    + broker.id
                                    + " has "
                                    + Phrases.count(broker.lostReplicas, "offline replica")
                                    + " in a full or stalled log directory. Rebuilding starts in "
                                    + Phrases.minutes(remainingMs)
                                    + " unless the directory recovers."));
        }
    }

    private void explainStranded(ProjectedBroker broker) {
        String explanation =
                "Broker "
                        + broker.id
                        + " has just started, and has "
                        + Phrases.count(broker.strandedReplicas, "replica")
                        + " in a failed or missing log directory. Rebuilding starts shortly, unless the disk was replaced and the broker recreates them.";
        obstacles.add(
                new Obstacle(Goal.REBUILD, broker.id, broker.strandedReplicas, false, explanation));
    }

    private long lostSince(ProjectedBroker broker) {
        long sinceMs = input.memory().lostSinceMs().getOrDefault(broker.id, input.nowMs());
        lostSinceMs.put(broker.id, sinceMs);
        return sinceMs;
    }

    private long remainingMs(long sinceMs) {
        return input.settings().deadMs() - Math.max(0, input.nowMs() - sinceMs);
    }
}

package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Change;
import dev.odradek.broker.simulation.workload.balancer.MetadataTail.Epoch;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Recognizes the fences that precede the session timeout, and checks their conditions.
public final class FenceChecks {
    public static final NamedInvariant ONE_EARLY_FENCE = NamedInvariant.of("OneEarlyFence");

    private static final long FENCE_GAP_MS = 30_000;
    private static final long HISTORY_MS = 3_600_000;
    // The time from a partner's observation until the controller no longer relies on its report.
    private static final long REPORT_AGE_MS_MAX = 6_000;

    private final BalancerPlan plan;
    private final Fleet fleet;
    private final ContactLog contacts;
    private final LongSupplier clockSpreadMs;
    private final EventCounts events;
    // The process that each broker last registered from.
    private final Map<Integer, SimProcess> processes = new HashMap<>();
    // The brokers whose early fence is in force, and how often each has returned from one.
    private final Set<Integer> fencedEarly = new HashSet<>();
    private final Map<Integer, Integer> falseAlarms = new HashMap<>();
    // The partitions as they were before the records of a fence changed their leaders.
    private final Deque<Change> recentChanges = new ArrayDeque<>();
    private @Nullable EarlyFence last;
    private @Nullable Epoch lastEpoch;
    private Consumer<String> notes = _ -> {};

    private record EarlyFence(int brokerId, long earliestMs) {}

    FenceChecks(
            BalancerPlan plan,
            Fleet fleet,
            ContactLog contacts,
            LongSupplier clockSpreadMs,
            EventCounts events) {
        this.plan = plan;
        this.fleet = fleet;
        this.contacts = contacts;
        this.clockSpreadMs = clockSpreadMs;
        this.events = events;
    }

    void notes(Consumer<String> lines) {
        notes = lines;
    }

    void onChange(Change change) {
        recentChanges.removeIf(each -> each.latestMs() < change.earliestMs() - REPORT_AGE_MS_MAX);
        recentChanges.add(change);
        if (!change.epoch().equals(lastEpoch)) {
            lastEpoch = change.epoch();
            onNewController(change.latestMs());
        }
        if (change.record() instanceof RegisterBrokerRecord record) {
            fencedEarly.remove(record.brokerId());
            ClusterNode node = fleet.node(record.brokerId());
            if (node.startedMs() <= change.earliestMs()) {
                processes.put(node.id, node.machine.process());
            }
        } else if (change.record() instanceof BrokerRegistrationChangeRecord record) {
            int id = record.brokerId();
            if (record.fenced() > 0 && isEarly(id, change)) {
                check(id, change);
                fencedEarly.add(id);
            } else if (record.fenced() < 0
                    && fencedEarly.remove(id)
                    && !Exemption.UNFENCED_WHILE_DISABLED.appliesIf(
                            !RequestedBalance.of(change.before()).fencesEarly())) {
                falseAlarms.merge(id, 1, Integer::sum);
            }
        }
    }

    private void onNewController(long nowMs) {
        if (last == null && fencedEarly.isEmpty() && falseAlarms.isEmpty()) {
            return;
        }
        boolean seemOld =
                Exemption.FENCES_SEEM_OLD.appliesIf(clockSpreadMs.getAsLong() + nowMs > HISTORY_MS);
        if (seemOld) {
            last = null;
        }
        if (seemOld || Exemption.FALSE_ALARMS_IN_SNAPSHOT.appliesIf(plan.hasSnapshots())) {
            fencedEarly.clear();
            falseAlarms.clear();
        }
    }

    /// A broker that refuses connections or requests a fence is fenced at once even without the
    /// balancer. The requests of the controller's own broker do not cross the network.
    private boolean isEarly(int brokerId, Change change) {
        SimProcess process = processes.get(brokerId);
        Epoch epoch = change.epoch();
        boolean refusesConnections =
                process == null
                        || (fleet.node(brokerId).hasStoppedListening(process)
                                && !fleet.hasVanished(process));
        // Later heartbeats may have waited in the queue of the controller.
        long heartbeatMs =
                contacts.lastHeartbeatMs(brokerId, epoch.controllerId(), change.earliestMs());
        if (refusesConnections
                || brokerId == epoch.controllerId()
                || requireNonNull(change.before().broker(brokerId)).inControlledShutdown()
                || contacts.hasWantedFence(brokerId, heartbeatMs)) {
            return false;
        }
        long timeoutMs = plan.sessionTimeoutMs();
        // The session of the previous controller's broker may start before the epoch.
        long sessionStartMs =
                epoch.startMs() - (plan.cluster().isVoter(brokerId) ? timeoutMs / 2 : 0);
        return change.latestMs() - Math.max(sessionStartMs, heartbeatMs) < timeoutMs;
    }

    private void check(int brokerId, Change change) {
        notes.accept("broker " + brokerId + " is fenced early");
        events.count(BalancerEvent.EARLY_FENCE);
        var settings = RequestedBalance.of(change.before());
        ViolationException.check(
                settings.fencesEarly(),
                MoveChecks.OFF_MEANS_OFF,
                "broker %d is fenced early with %s",
                brokerId,
                settings);
        long silentMs =
                change.latestMs()
                        - contacts.lastContactMs(
                                brokerId, change.epoch().controllerId(), change.earliestMs());
        int doublings = falseAlarms.getOrDefault(brokerId, 0);
        ViolationException.check(
                silentMs >= settings.frozenMs() << doublings,
                ONE_EARLY_FENCE,
                "broker %d is fenced after %d ms of silence and %d false alarms with %s",
                brokerId,
                silentMs,
                doublings,
                settings);
        ViolationException.check(
                missedPartner(brokerId, change.earliestMs() - REPORT_AGE_MS_MAX),
                ONE_EARLY_FENCE,
                "broker %d is fenced early although it keeps replicating with all its partners",
                brokerId);
        ViolationException.check(
                last == null
                        || last.brokerId() == brokerId
                        || change.latestMs() - last.earliestMs() >= FENCE_GAP_MS,
                ONE_EARLY_FENCE,
                "broker %d is fenced early at %d ms, after %s",
                brokerId,
                change.latestMs(),
                last);
        last = new EarlyFence(brokerId, change.earliestMs());
    }

    private boolean missedPartner(int brokerId, long sinceMs) {
        for (Change change : recentChanges) {
            for (PartitionRegistration partition : Replicas.of(change.before()).values()) {
                int leader = partition.leader();
                for (int follower : partition.replicas()) {
                    if (partition.hasLeader()
                            && follower != leader
                            && (follower == brokerId || leader == brokerId)
                            && contacts.wasOverdue(follower, leader, sinceMs)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}

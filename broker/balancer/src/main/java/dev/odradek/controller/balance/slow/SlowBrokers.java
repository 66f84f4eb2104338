package dev.odradek.controller.balance.slow;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.report.SlownessReport;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.decision.MissingListeners;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds slow or unreachable brokers and stalled log directories in the brokers' reports, and keeps
/// leaderships away from them and from brokers with [MissingListeners]. Nothing is stored: a new
/// controller starts again from the next reports.
@OwnedBy("the controller's queue")
public final class SlowBrokers implements HeartbeatHandler, LeaderFitness.Ratings {
    /// The time that a new controller allows for the first reports.
    public static final long FIRST_REPORTS_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(SlowBrokers.class);
    private static final int NO_BROKER = -1;
    private static final SlownessReport NO_REPORT =
            new SlownessReport(new TreeMap<>(), null, false, List.of(), List.of());

    private final SortedMap<Integer, SlownessReport> reports = new TreeMap<>();
    // Only brokers that have or recently had symptoms.
    private final SortedMap<Integer, BrokerHealth> health = new TreeMap<>();
    // Only brokers that are not well, and only while the balancer acts.
    private final SortedMap<Integer, LeaderHandover> handovers = new TreeMap<>();
    private Set<Integer> lackingListeners = Set.of();
    private BalancerMode mode = BalancerMode.OFF;
    private long informedAtMs;
    private boolean isInformed;
    private int demoted = NO_BROKER;
    private long demotions;
    private long stalls;
    private long leadersMoved;
    private long leadersReturned;

    /// @param next `OFF` on a standby controller
    public void setMode(BalancerMode next, long nowMs) {
        if (mode == BalancerMode.OFF) {
            informedAtMs = nowMs + FIRST_REPORTS_MS;
            isInformed = false;
        }
        mode = next;
        if (!mode.acts()) {
            demoted = NO_BROKER;
            handovers.clear();
        }
        if (mode == BalancerMode.OFF) {
            reports.clear();
            health.clear();
        }
    }

    /// Returns an immutable snapshot of the brokers that must not receive replicas or leaderships.
    /// They are slow or unreachable, have a stalled log directory, or have not recovered fully.
    /// Such a broker has little traffic, which would otherwise attract partitions.
    public SortedSet<Integer> brokers() {
        var brokers = new TreeSet<Integer>();
        affected().forEach(broker -> brokers.add(broker.brokerId));
        return Collections.unmodifiableSortedSet(brokers);
    }

    /// Returns the brokers that send heartbeats, although no other broker can fetch from them.
    public List<Integer> unreachable() {
        return health.values().stream()
                .filter(BrokerHealth::isUnreachable)
                .map(broker -> broker.brokerId)
                .toList();
    }

    /// Returns an obstacle for each unreachable broker.
    public List<Obstacle> obstacles() {
        String explanation =
                "No other broker can fetch from broker %s. It keeps the leaderships for which no other replica is known to have all committed records. Check its advertised inter-broker listener, the network, and the brokers' certificates and credentials.";
        return unreachable().stream()
                .map(id -> new Obstacle(Goal.LEADERS, id, 0, true, explanation.formatted(id)))
                .toList();
    }

    private List<BrokerHealth> affected() {
        return health.values().stream().filter(broker -> !broker.isWell()).toList();
    }

    /// Symptoms count at once here, and every broker is doubtful until the first reports have
    /// arrived. A new controller therefore does not undo a demotion while it finds the broker slow
    /// again.
    @Override
    public LeaderFitness of(
            int brokerId, Uuid topicId, int partitionId, PartitionRegistration partition) {
        if (!mode.acts()) {
            return LeaderFitness.HEALTHY;
        }
        BrokerHealth broker = health.get(brokerId);
        LeaderFitness fitness =
                broker == null
                        ? LeaderFitness.HEALTHY
                        : broker.fitness(topicId, partitionId, partition);
        if (lackingListeners.contains(brokerId)
                && fitness.compareTo(LeaderFitness.LACKS_LISTENER) < 0) {
            return LeaderFitness.LACKS_LISTENER;
        }
        return fitness == LeaderFitness.HEALTHY && !isInformed ? LeaderFitness.DOUBTFUL : fitness;
    }

    /// Returns an empty field, which requests further reports, unless the balancer is off.
    @Override
    public byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs) {
        if (mode == BalancerMode.OFF) {
            return null;
        }
        int id = request.brokerId();
        SlownessReport report = field == null ? NO_REPORT : SlownessReport.read(field);
        reports.put(id, report);
        if (health.containsKey(id) || report.isMetadataStalled() || !report.stalled().isEmpty()) {
            BrokerHealth broker = health.computeIfAbsent(id, BrokerHealth::new);
            broker.onHeartbeat(nowMs);
            int added = broker.onStalls(image, report, nowMs);
            stalls += added;
            LeaderHandover handover = handovers.get(id);
            if (handover != null && added > 0) {
                handover.onNewStall();
            } else if (handover != null && !report.stalledLeaders().isEmpty()) {
                handover.hurry();
            }
        }
        return new byte[0];
    }

    /// Notes the leaders that the operator has elected, which a demotion leaves in place.
    public void onOperatorElections(List<VersionedRecord> records) {
        for (VersionedRecord record : records) {
            if (record.message() instanceof PartitionChangeRecord change) {
                LeaderHandover handover = handovers.get(change.leader());
                if (handover != null) {
                    handover.onOperatorElection(
                            new PartitionId(change.topicId(), change.partitionId()));
                }
            }
        }
    }

    /// Judges the latest reports, and returns a bounded batch of elections. The response indicates
    /// whether more work remains.
    public Decision<Boolean> check(ClusterView view, long nowMs) {
        isInformed = nowMs >= informedAtMs;
        lackingListeners = MissingListeners.of(view).keySet();
        judge(view, nowMs);
        if (!mode.acts()) {
            health.values().stream()
                    .filter(BrokerHealth::isReturning)
                    .forEach(BrokerHealth::onReturned);
            return Decision.responseOnly(false);
        }
        chooseDemoted(view);
        return handOver(view, nowMs);
    }

    private void judge(ClusterView view, long nowMs) {
        reports.keySet().retainAll(view.image().brokers().keySet());
        health.keySet().retainAll(view.image().brokers().keySet());
        SortedMap<Integer, String> symptoms = LatencyOutliers.find(reports, view::isActive);
        Set<Integer> unreached =
                Reachability.findUnreachable(
                        reports,
                        view.image().brokers().keySet().stream()
                                .filter(view::isActive)
                                .collect(Collectors.toSet()));
        unreached.forEach(id -> health.computeIfAbsent(id, BrokerHealth::new));
        health.forEach((id, broker) -> broker.onProbes(unreached.contains(id), nowMs));
        // An unreachable broker must not delay the demotion of a slow one.
        symptoms.keySet().removeAll(unreached);
        symptoms.keySet().forEach(id -> health.computeIfAbsent(id, BrokerHealth::new));
        health.forEach((id, broker) -> broker.onCheck(symptoms.get(id), view.isActive(id), nowMs));
        health.values().removeIf(broker -> broker.isUnremarkable(nowMs));
    }

    /// Demotes a slow broker unless another one is demoted. A fenced broker leads nothing anyway,
    /// so it does not keep another one waiting.
    private void chooseDemoted(ClusterView view) {
        BrokerHealth current = health.get(demoted);
        if (current == null || !current.isIll()) {
            demoted = NO_BROKER;
        } else if (view.isActive(demoted)) {
            return;
        }
        for (BrokerHealth broker : health.values()) {
            if (broker.isSlow()) {
                demoted = broker.brokerId;
                demotions++;
                LOG.warn("Moving the leaderships of slow broker {} to other brokers", demoted);
                return;
            }
        }
    }

    /// Advances the handovers until one has elections or an unfinished scan. Records of two
    /// handovers could concern the same partition, so they are never decided on the same image.
    private Decision<Boolean> handOver(ClusterView view, long nowMs) {
        handovers.keySet().retainAll(brokers());
        for (BrokerHealth broker : affected()) {
            int id = broker.brokerId;
            boolean isReturning = broker.isReturning();
            LeaderHandover handover =
                    handovers.computeIfAbsent(id, _ -> new LeaderHandover(broker));
            List<VersionedRecord> records =
                    handover.advance(view, id == demoted || broker.isUnreachable(), nowMs);
            if (isReturning) {
                leadersReturned += records.size();
            } else {
                leadersMoved += records.size();
            }
            if (!records.isEmpty() || handover.isScanning()) {
                return Decision.of(records, true);
            }
        }
        return Decision.responseOnly(false);
    }

    public SlownessStatus status() {
        var brokers =
                affected().stream().map(each -> each.status(each.brokerId == demoted)).toList();
        return new SlownessStatus(brokers, demotions, stalls, leadersMoved, leadersReturned);
    }
}

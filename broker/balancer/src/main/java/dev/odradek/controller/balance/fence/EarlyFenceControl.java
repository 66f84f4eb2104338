package dev.odradek.controller.balance.fence;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.PauseDetector;
import dev.odradek.controller.broker.BrokerControl;
import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.controller.broker.SilenceTag;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.NodeContacts;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences a frozen broker before its session expires. A short timeout alone would let one bad link
/// or a stalled controller fence every broker, so all of these must hold:
///
/// 1. This controller has had no heartbeat and no metadata fetch from the broker for its allowance.
/// 2. A replication partner on another machine reports the broker as overdue ([SilenceReports]).
/// 3. This controller was running meanwhile. The partner checks the same for itself.
/// 4. No other broker was fenced early just before ([FenceHistory]).
/// 5. The fence helps some partition, and endangers none ([FenceEffect]).
///
/// The broker's session is left as it is, so no other process can register with its ID any sooner.
/// A standby controller runs the timer too, because it may have to judge its predecessor.
@OwnedBy("the controller's queue")
public final class EarlyFenceControl implements HeartbeatHandler {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyFenceControl.class);
    private static final BugLog bugs = new BugLog(LOG);

    /// The silence from which a broker is not relied on to take over partitions. It is twice the
    /// interval of metadata fetches.
    private static final long SUSPICIOUS_MS = 1_000;

    private final int nodeId;
    private final TaskQueue queue;
    private final Clock clock;
    private final NodeContacts contacts;
    private final Supplier<ClusterView> newest;
    private final Consumer<Decision<?>> append;
    private final SilenceReports reports;
    private final FenceHistory history = new FenceHistory();
    private final PauseDetector pauses = new PauseDetector();
    private final RateLimitedLog withheld = RateLimitedLog.forFailures(LOG);
    private boolean isActive;
    private int predecessor = LeaderAndEpoch.UNKNOWN_LEADER;
    private @Nullable ScheduledTask timer;
    private volatile EarlyFenceCounts counts = EarlyFenceCounts.ZERO;

    /// @param newest supplies the state that includes all appended records
    /// @param append appends the records of a decision that is based on that state
    public EarlyFenceControl(
            int nodeId,
            TaskQueue queue,
            Clock clock,
            NodeContacts contacts,
            Supplier<ClusterView> newest,
            Consumer<Decision<?>> append) {
        this.nodeId = nodeId;
        this.queue = queue;
        this.clock = clock;
        this.contacts = contacts;
        this.newest = newest;
        this.append = append;
        this.reports = new SilenceReports(nodeId);
    }

    /// May be called from any thread.
    public EarlyFenceCounts counts() {
        return counts;
    }

    /// Called for each change of the quorum's leader, before [#activate].
    public void onLeaderChange(LeaderAndEpoch leader) {
        if (leader.isKnown() && leader.leaderId() != nodeId) {
            predecessor = leader.leaderId();
        }
    }

    /// Called when this controller has become active, after `sessions` was reset.
    public void activate(BrokerSessions sessions) {
        isActive = true;
        bugs.run("taking over the early fences", () -> takeOver(sessions));
    }

    private void takeOver(BrokerSessions sessions) {
        // Only the predecessor had a reason to be in contact with this node so far.
        for (BrokerRegistration broker : newest.get().image().brokers().values()) {
            if (broker.id() != predecessor) {
                contacts.onMessage(broker.id());
            }
            history.fencedEarlyMs(broker).ifPresent(atMs -> sessions.hold(broker.id(), atMs));
        }
        contacts.takeLongestSilenceMs();
        predecessor = LeaderAndEpoch.UNKNOWN_LEADER;
    }

    public void deactivate() {
        isActive = false;
        reports.clear();
    }

    /// Called after a batch has been committed and applied.
    public void onCommitted(CommittedBatch batch) {
        bugs.run("reading the fences of a metadata batch", () -> read(batch));
    }

    private void read(CommittedBatch batch) {
        if (!startIfEnabled() || isForgotten(batch.appendTimestampMs())) {
            return;
        }
        for (VersionedRecord record : batch.records()) {
            if (record.message() instanceof BrokerRegistrationChangeRecord change) {
                onChange(change, clock.monotonicMs());
            }
        }
    }

    private void onChange(BrokerRegistrationChangeRecord change, long nowMs) {
        if (change.fenced() == BrokerControl.FENCE) {
            history.onFenced(change, newest.get().image(), isActive, nowMs);
        } else if (change.fenced() == BrokerControl.UNFENCE && history.onUnfenced(change, nowMs)) {
            counts = counts.plusFalseAlarm();
            LOG.info(
                    "Broker {} is running again after its early fence. For the next hour, it may be silent for {} ms",
                    change.brokerId(),
                    history.allowanceMs(
                            change.brokerId(), newest.get().balancer().frozenMs(), nowMs));
        }
    }

    /// Called after a snapshot has replaced the state.
    public void onSnapshot(ClusterImage image) {
        bugs.run("reading the fences of a metadata snapshot", () -> read(image));
    }

    private void read(ClusterImage image) {
        if (startIfEnabled()
                && !image.brokers().isEmpty()
                && !isForgotten(image.provenance().timestampMs())) {
            history.onSnapshot(clock.monotonicMs());
        }
    }

    /// Whether a record is too old to matter, as are most of those that a restart replays.
    private boolean isForgotten(long appendTimestampMs) {
        return !isActive && clock.wallMs() - appendTimestampMs > FenceHistory.MEMORY_MS;
    }

    @Override
    public byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs) {
        BrokerRegistration sender = image.broker(request.brokerId());
        if (sender == null || !startIfEnabled()) {
            return null;
        }
        contacts.onMessage(sender.id());
        if (reports.add(image, sender, field == null ? null : SilenceTag.read(field), nowMs)) {
            schedule(0);
        }
        BrokerRegistration own = image.broker(nodeId);
        return field != null && own != null && reports.isEligible(own)
                ? SilenceTag.write(List.of(new SilenceTag.Entry(nodeId, own.epoch(), true)))
                : null;
    }

    /// Returns whether early fences are enabled, and if so starts the timer.
    private boolean startIfEnabled() {
        boolean isEnabled = newest.get().balancer().fencesEarly();
        if (isEnabled && timer == null) {
            schedule(0);
        }
        return isEnabled;
    }

    private void schedule(long delayMs) {
        if (timer != null) {
            timer.cancel();
        }
        timer = queue.schedule(delayMs, () -> bugs.run("checking for frozen brokers", this::check));
    }

    private void check() {
        timer = null;
        ClusterView view = newest.get();
        if (!view.balancer().fencesEarly()) {
            contacts.watch(Set.of());
            reports.clear();
            return;
        }
        long nowMs = clock.monotonicMs();
        long runningMs = pauses.onRun(nowMs);
        contacts.watch(
                view.image().brokers().values().stream()
                        .filter(broker -> broker.isActive() && broker.id() != nodeId)
                        .map(BrokerRegistration::id)
                        .collect(Collectors.toSet()));
        if (isActive) {
            counts = counts.withSilence(contacts.takeLongestSilenceMs());
        }
        long delayMs = PauseDetector.INTERVAL_MS;
        for (SilenceReports.Report report : reports.current(nowMs)) {
            long silenceMs = Math.min(contacts.silenceMs(report.brokerId()), runningMs);
            long allowanceMs =
                    history.allowanceMs(report.brokerId(), view.balancer().frozenMs(), nowMs);
            if (silenceMs < allowanceMs) {
                delayMs = Math.min(delayMs, allowanceMs - silenceMs);
            } else if (nowMs - report.receivedMs() <= silenceMs
                    && tryFence(view, report, silenceMs, nowMs)) {
                break;
            }
        }
        schedule(delayMs);
    }

    private boolean tryFence(
            ClusterView view, SilenceReports.Report report, long silenceMs, long nowMs) {
        BrokerRegistration broker = view.image().broker(report.brokerId());
        if (broker == null || broker.epoch() != report.brokerEpoch()) {
            return false;
        }
        String obstacle = obstacle(view, broker.id(), nowMs);
        if (obstacle != null) {
            withheld.warn(
                    broker.id(),
                    () ->
                            "Broker %d appears to be frozen, but is not fenced before broker.session.timeout.ms because %s"
                                    .formatted(broker.id(), obstacle));
            return false;
        }
        LOG.warn(
                "Fencing broker {} early: it has been silent for {} ms (odradek.balancer.frozen.ms), and broker {} reports it as overdue. It will be unfenced when it responds again",
                broker.id(),
                silenceMs,
                report.reporterId());
        history.onEarlyFence(broker, nowMs);
        counts = counts.plusFence();
        append.accept(Decision.of(BrokerControl.fence(view, broker), true));
        return true;
    }

    private @Nullable String obstacle(ClusterView view, int brokerId, long nowMs) {
        if (history.isBraking(brokerId, nowMs)) {
            return "another broker may have been fenced early within the last %d ms"
                    .formatted(FenceHistory.BRAKE_MS);
        }
        return switch (FenceEffect.of(view, brokerId, silentBrokers(view, brokerId))) {
            case HELPS -> null;
            case NONE -> "no other broker could take over any of its partitions";
            case LOSES_RECORDS -> "that would cause an unclean leader election";
            case LEAVES_SILENT_ISR ->
                    "the other in-sync replicas of one of its partitions are silent too";
        };
    }

    private Set<Integer> silentBrokers(ClusterView view, int frozenId) {
        return view.image().brokers().keySet().stream()
                .filter(id -> id == frozenId || contacts.silenceMs(id) >= SUSPICIOUS_MS)
                .collect(Collectors.toSet());
    }
}

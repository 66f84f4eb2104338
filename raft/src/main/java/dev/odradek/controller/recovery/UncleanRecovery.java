package dev.odradek.controller.recovery;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.LeaderChoice;
import dev.odradek.controller.decision.ReplicaLogs;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the log ends of leaderless partitions from heartbeats, and repeats the elections that
/// wait for them. It stores nothing: brokers report again to each new controller.
@OwnedBy("the controller's queue")
public final class UncleanRecovery implements ReplicaLogs, HeartbeatHandler {
    private static final Logger LOG = LoggerFactory.getLogger(UncleanRecovery.class);

    private static final long RETRY_MS = 1_000;
    private static final long WARN_AFTER_MS = 10_000;
    private static final long WARN_INTERVAL_MS = 60_000;
    private static final int WARNINGS_MAX = 10;

    /// The reports of one broker registration.
    ///
    /// @param isSupported whether its heartbeats have the field
    private record Reports(
            long brokerEpoch, boolean isSupported, Map<PartitionId, LogEndTag.Entry> entries) {}

    private final TaskQueue queue;
    private final Clock clock;
    private final Supplier<ClusterView> newest;
    private final Consumer<Decision<?>> append;
    private final RateLimitedLog warnings;
    private final Witnesses witnesses = new Witnesses();
    private final Map<Integer, Reports> reports = new HashMap<>();
    private final Map<PartitionId, Long> waitingSinceMs = new LinkedHashMap<>();

    // By broker ID, the epoch of the last registration that an unclean restart has replaced.
    private final Map<Integer, Long> replacedEpochs = new HashMap<>();

    private int controllerEpoch;
    private boolean isRetryScheduled;

    /// @param newest supplies the state that includes all appended records
    /// @param append appends the records of a decision, unless leadership is lost
    public UncleanRecovery(
            TaskQueue queue,
            Clock clock,
            Supplier<ClusterView> newest,
            Consumer<Decision<?>> append) {
        this.queue = queue;
        this.clock = clock;
        this.newest = newest;
        this.append = append;
        this.warnings = RateLimitedLog.perInterval(LOG, clock, WARNINGS_MAX, WARN_INTERVAL_MS);
    }

    /// Forgets everything, because this controller has gained or lost the leadership.
    public void reset(int epoch) {
        controllerEpoch = epoch;
        reports.clear();
        replacedEpochs.clear();
        forget(_ -> true);
    }

    /// Called before a broker that may have lost records is registered again.
    ///
    /// @param isSuspect matches the partitions in which it may have lost them
    public void onUncleanRestart(ClusterView view, int brokerId, Predicate<PartitionId> isSuspect) {
        witnesses.onUncleanRestart(view, brokerId, isSuspect);
        if (view.image().broker(brokerId) instanceof BrokerRegistration replaced) {
            replacedEpochs.put(brokerId, replaced.epoch());
        }
    }

    /// Forgets what the records have outdated.
    ///
    /// @param image includes the records
    public void onAppended(List<VersionedRecord> records, ClusterImage image) {
        if (witnesses.isEmpty()
                && waitingSinceMs.isEmpty()
                && reports.values().stream().allMatch(each -> each.entries().isEmpty())) {
            return;
        }
        var deleted = new HashSet<Uuid>();
        for (VersionedRecord record : records) {
            if (record.message() instanceof PartitionChangeRecord change) {
                var id = new PartitionId(change.topicId(), change.partitionId());
                if (find(image, id) instanceof PartitionRegistration partition
                        && partition.hasLeader()) {
                    witnesses.onLed(id, partition.isr());
                    waitingSinceMs.remove(id);
                    reports.values().forEach(each -> each.entries().remove(id));
                }
            } else if (record.message() instanceof RemoveTopicRecord removal) {
                deleted.add(removal.topicId());
            }
        }
        if (!deleted.isEmpty()) {
            forget(id -> deleted.contains(id.topicId()));
        }
    }

    private void forget(Predicate<PartitionId> partitions) {
        witnesses.forget(partitions);
        waitingSinceMs.keySet().removeIf(partitions);
        reports.values().forEach(each -> each.entries().keySet().removeIf(partitions));
    }

    @Override
    public byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs) {
        Reports own = reports.get(request.brokerId());
        if (own == null
                || own.brokerEpoch() != request.brokerEpoch()
                || (field != null && !own.isSupported())) {
            own = new Reports(request.brokerEpoch(), field != null, new HashMap<>());
            reports.put(request.brokerId(), own);
        }
        if (field == null) {
            return null;
        }
        LogEndTag.Report report = LogEndTag.readReport(field);
        var reported = new LinkedHashSet<PartitionId>();
        for (LogEndTag.Entry entry : report.entries()) {
            if (isCurrent(entry, find(image, entry.partition()))) {
                own.entries().put(entry.partition(), entry);
                reported.add(entry.partition());
            }
        }
        if (!reported.isEmpty()) {
            queue.schedule(0, () -> retry(reported));
        }
        return LogEndTag.write(
                new LogEndTag.Receipt(report.number(), controllerEpoch, request.brokerEpoch()));
    }

    private static boolean isCurrent(
            LogEndTag.Entry entry, @Nullable PartitionRegistration partition) {
        return partition != null
                && !partition.hasLeader()
                && partition.leaderEpoch() == entry.leaderEpoch();
    }

    private static @Nullable PartitionRegistration find(ClusterImage image, PartitionId id) {
        TopicImage topic = image.topics().topic(id.topicId());
        return topic == null ? null : topic.partition(id.partition());
    }

    @Override
    public boolean isInDoubt(Uuid topicId, int partitionId) {
        return witnesses.isInDoubt(new PartitionId(topicId, partitionId));
    }

    @Override
    public LeaderChoice choose(Ballot ballot) {
        var id = new PartitionId(ballot.topicId(), ballot.partitionId());
        return compare(newest.get().image(), id, ballot).decide(waitedMs(id));
    }

    private long waitedMs(PartitionId id) {
        long nowMs = clock.monotonicMs();
        return nowMs - waitingSinceMs.getOrDefault(id, nowMs);
    }

    @Override
    public void onChosen(Ballot ballot, LeaderChoice choice) {
        ClusterImage image = newest.get().image();
        var id = new PartitionId(ballot.topicId(), ballot.partitionId());
        if (choice instanceof LeaderChoice.Wait(List<Integer> awaited)) {
            waitingSinceMs.putIfAbsent(id, clock.monotonicMs());
            retryLater();
            if (waitedMs(id) >= WARN_AFTER_MS) {
                warnings.warn(() ->
                        ("Partition %s has no replica that is known to have all committed records,"
                                        + " and waits for the logs of brokers %s. The other logs end as follows: %s."
                                        + " Bring those replicas back, or accept a possible loss with"
                                        + " kafka-leader-election.sh --election-type unclean")
                                .formatted(name(image, id), awaited, compare(image, id, ballot)));
            }
            return;
        }
        LogComparison comparison = compare(image, id, ballot);
        if (comparison.logsDiffer()) {
            ControllerMoment.LONGEST_LOG_ELECTED.reach();
            LOG.info(
                    "Electing broker {} as the leader of {} after comparing the ends of the logs: {}",
                    choice.leader(),
                    name(image, id),
                    comparison);
        }
    }

    private LogComparison compare(ClusterImage image, PartitionId id, Ballot ballot) {
        var comparison = new LogComparison(ballot, witnesses.of(id));
        for (int replica : ballot.candidates()) {
            BrokerRegistration broker = image.broker(replica);
            Uuid directory = ballot.partition().directory(replica);
            if (broker == null
                    || directory == null
                    || (ballot.awaited() != Awaited.ALL && !ballot.isLive().test(replica))) {
                continue;
            }
            Reports own = reports.get(replica);
            if (Objects.equals(replacedEpochs.get(replica), broker.epoch())) {
                // The registration causes this election, and may bring a failed directory back.
                comparison.add(replica, LogComparison.Unknown.PENDING);
            } else if (!broker.hasOnlineDirectory(directory)) {
                comparison.add(replica, LogComparison.Unknown.OFFLINE);
            } else if (own == null || own.brokerEpoch() != broker.epoch()) {
                comparison.add(replica, LogComparison.Unknown.PENDING);
            } else if (own.entries().get(id) instanceof LogEndTag.Entry entry
                    && isCurrent(entry, ballot.partition())) {
                comparison.add(replica, entry.end());
            } else {
                comparison.add(
                        replica,
                        own.isSupported()
                                ? LogComparison.Unknown.PENDING
                                : LogComparison.Unknown.UNSUPPORTED);
            }
        }
        return comparison;
    }

    private static String name(ClusterImage image, PartitionId id) {
        return Objects.requireNonNull(image.topics().topic(id.topicId())).name()
                + "-"
                + id.partition();
    }

    /// Time limits, config changes and unregistered brokers can also end a wait. The interval grows
    /// with the work, so that a large outage does not occupy the controller.
    private void retryLater() {
        if (!isRetryScheduled && !waitingSinceMs.isEmpty()) {
            isRetryScheduled = true;
            queue.schedule(
                    RETRY_MS + waitingSinceMs.size() / 10,
                    () -> {
                        isRetryScheduled = false;
                        retry(List.copyOf(waitingSinceMs.keySet()));
                    });
        }
    }

    private void retry(Collection<PartitionId> partitions) {
        ClusterView view = newest.get();
        var records = new ArrayList<VersionedRecord>();
        for (PartitionId id : partitions) {
            TopicImage topic = view.image().topics().topic(id.topicId());
            if (waitingSinceMs.containsKey(id)
                    && topic != null
                    && topic.partition(id.partition()) instanceof PartitionRegistration partition) {
                view.electIfLeaderless(topic, id.partition(), partition).ifPresent(records::add);
            }
        }
        if (!records.isEmpty()) {
            append.accept(Decision.of(records, true));
        }
    }
}

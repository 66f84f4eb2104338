package dev.odradek.broker.load;

import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.load.DescribedBroker.PolledLog;
import dev.odradek.broker.load.LogPoll.Offsets;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Derives the load of a broker that reports nothing from consecutive [LogPoll]s.
@OwnedBy("the load thread")
final class BrokerPoller {
    private static final Logger log = LoggerFactory.getLogger(BrokerPoller.class);

    /// How long a denied topic is not requested again, because the other broker logs each denial.
    static final long DENIED_RETRY_MS = 10 * 60_000;

    /// A broker that has stopped is not fenced at once, so a single failure is normal.
    static final int FAILURES_BEFORE_WARNING = 3;

    private record Replica(LogGrowth growth, ReplicaMeter meter) {}

    private final int brokerId;
    private final Clock clock;
    private final TaskExecutor thread;
    private final RateLimitedLog warnings;
    private final SequencedSet<String> deniedTopics = new LinkedHashSet<>();
    private long deniedSinceMs;
    private int failures;
    private Map<PartitionId, Replica> replicas = Map.of();

    /// @param warnings shared by all pollers, so that a missing permission is reported once
    BrokerPoller(int brokerId, Clock clock, TaskExecutor thread, RateLimitedLog warnings) {
        this.brokerId = brokerId;
        this.clock = clock;
        this.thread = thread;
        this.warnings = warnings;
    }

    /// Measures the broker once.
    ///
    /// @param onDone receives the sample on the load thread, or null if the poll has failed
    void poll(
            ClusterImage image,
            BrokerRegistration broker,
            BrokerClient client,
            ReadEstimate reads,
            Consumer<@Nullable LoadSample> onDone) {
        if (deniedTopics.isEmpty() || clock.monotonicMs() - deniedSinceMs >= DENIED_RETRY_MS) {
            deniedTopics.clear();
            deniedSinceMs = clock.monotonicMs();
        }
        var poll =
                new LogPoll(
                        client,
                        brokerId,
                        thread,
                        failure -> {
                            onFailure(failure);
                            onDone.accept(null);
                        });
        poll.describe(
                new DescribeLogDirsRequest().topics(null),
                response -> {
                    long describedMs = clock.monotonicMs();
                    var described = DescribedBroker.of(image, broker, response);
                    poll.listOffsets(
                            ReplicaIds.DEBUGGING_CONSUMER,
                            described.logs().stream().map(PolledLog::name).toList(),
                            deniedTopics,
                            offsets -> {
                                onSuccess();
                                onDone.accept(sample(described, describedMs, offsets, reads));
                            });
                });
    }

    private LoadSample sample(
            DescribedBroker described,
            long describedMs,
            Map<TopicPartition, Offsets> offsets,
            ReadEstimate reads) {
        var current = new HashMap<PartitionId, Replica>();
        var reports = new ArrayList<ReplicaReport>();
        for (PolledLog polled : described.logs()) {
            Replica replica = measure(polled, offsets.get(polled.name()));
            long appended = replica.growth().appendedBytes();
            long read = ReplicaMeter.UNKNOWN;
            if (appended != ReplicaMeter.UNKNOWN && polled.registration().leader() == brokerId) {
                read = reads.readBytes(polled.partition().topicId(), appended);
            }
            replica.meter().update(polled.registration(), brokerId, appended, read, describedMs);
            current.put(polled.partition(), replica);
            reports.add(replica.meter().report(polled.partition(), polled.sizeBytes()));
        }
        replicas = current;
        return new LoadSample(described.directories(), ReplicaTable.EMPTY.with(reports));
    }

    private Replica measure(PolledLog polled, @Nullable Offsets offsets) {
        Replica known = replicas.get(polled.partition());
        return known == null
                ? new Replica(LogGrowth.first(polled.sizeBytes(), offsets), new ReplicaMeter())
                : new Replica(known.growth().next(polled.sizeBytes(), offsets), known.meter());
    }

    private void onSuccess() {
        failures = 0;
        if (!deniedTopics.isEmpty()) {
            warnings.warn(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    () ->
                            "Broker %d denied ListOffsets for topic %s, so the balancer estimates write rates from log sizes alone. Grant the brokers' principal Describe on all topics"
                                    .formatted(brokerId, deniedTopics.getFirst()));
        }
    }

    private void onFailure(RequestFailedException failure) {
        if (failure.error() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            warnings.warn(
                    failure.error(),
                    () ->
                            "Broker %d denied DescribeLogDirs, so the balancer has no load figures for it. Grant the brokers' principal Describe on the cluster"
                                    .formatted(brokerId));
        } else if (failure.error() == ErrorCode.LISTENER_NOT_FOUND) {
            // Normal while the inter-broker listener is being replaced.
            log.debug("Not polling the load of broker {}: {}", brokerId, failure.reason());
        } else if (++failures == FAILURES_BEFORE_WARNING) {
            log.warn(
                    "Failed to poll the load of broker {}: {}. Retrying; until then the balancer has no current figures for it",
                    brokerId,
                    failure.reason());
        }
    }
}

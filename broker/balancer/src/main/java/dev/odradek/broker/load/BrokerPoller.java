package dev.odradek.broker.load;

import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures a broker that reports nothing, with requests that every Kafka release serves: one
/// DescribeLogDirs for sizes and capacities, then ListOffsets in pages. At most one request is in
/// flight.
@OwnedBy("the load thread")
final class BrokerPoller {
    private static final Logger log = LoggerFactory.getLogger(BrokerPoller.class);

    /// Limits the time for which one request occupies a thread of the other broker.
    static final int PARTITIONS_PER_REQUEST = 1_000;

    /// How long a denied topic is not requested again, because the other broker logs each denial.
    static final long DENIED_RETRY_MS = 10 * 60_000;

    /// A broker that has stopped is not fenced at once, so a single failure is normal.
    static final int FAILURES_BEFORE_WARNING = 3;

    private static final int TIMEOUT_MS = 10_000;

    private record Replica(LogGrowth growth, ReplicaMeter meter) {}

    private final int brokerId;
    private final Clock clock;
    private final TaskExecutor thread;
    private final RateLimitedLog warnings;
    private final Set<String> deniedTopics = new HashSet<>();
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
            PeerChannel channel,
            ReadEstimate reads,
            Consumer<@Nullable LoadSample> onDone) {
        if (clock.monotonicMs() - deniedSinceMs >= DENIED_RETRY_MS) {
            deniedTopics.clear();
        }
        new Poll(image, broker, channel, reads, onDone).describe();
    }

    private final class Poll {
        private final ClusterImage image;
        private final BrokerRegistration broker;
        private final PeerChannel channel;
        private final ReadEstimate reads;
        private final Consumer<@Nullable LoadSample> onDone;
        private long describedMs;

        Poll(
                ClusterImage image,
                BrokerRegistration broker,
                PeerChannel channel,
                ReadEstimate reads,
                Consumer<@Nullable LoadSample> onDone) {
            this.image = image;
            this.broker = broker;
            this.channel = channel;
            this.reads = reads;
            this.onDone = onDone;
        }

        void describe() {
            send(
                    Apis.DESCRIBE_LOG_DIRS,
                    new DescribeLogDirsRequest().topics(null),
                    response -> {
                        ErrorCode error = ErrorCode.of(response.errorCode());
                        if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
                            warnings.warn(
                                    error,
                                    () ->
                                            "Broker %d denied DescribeLogDirs, so the balancer has no load figures for it. Grant the brokers' principal Describe on the cluster"
                                                    .formatted(brokerId));
                            onDone.accept(null);
                        } else if (error != ErrorCode.NONE) {
                            fail("DescribeLogDirs returned " + error);
                        } else {
                            describedMs = clock.monotonicMs();
                            listOffsets(DescribedBroker.of(image, broker, response), 0);
                        }
                    });
        }

        /// Lists the offsets of the logs from the `from`-th on, and then completes the poll.
        private void listOffsets(DescribedBroker described, int from) {
            var page = new LinkedHashMap<TopicPartition, PolledLog>();
            int next = from;
            while (next < described.logs().size() && page.size() < PARTITIONS_PER_REQUEST) {
                PolledLog polled = described.logs().get(next++);
                if (!deniedTopics.contains(polled.topic)) {
                    page.put(
                            new TopicPartition(polled.topic, polled.partition.partition()), polled);
                }
            }
            if (page.isEmpty()) {
                failures = 0;
                onDone.accept(sample(described));
                return;
            }
            int rest = next;
            listOffsets(
                    page,
                    OffsetForTime.EARLIEST,
                    () ->
                            listOffsets(
                                    page,
                                    OffsetForTime.LATEST,
                                    () -> listOffsets(described, rest)));
        }

        private void listOffsets(
                Map<TopicPartition, PolledLog> page, long timestamp, Runnable then) {
            send(
                    Apis.LIST_OFFSETS,
                    ListOffsetsMessages.request(
                            ReplicaIds.DEBUGGING_CONSUMER, page.keySet(), timestamp),
                    response -> {
                        for (var topic : response.topics()) {
                            for (var partition : topic.partitions()) {
                                PolledLog polled =
                                        page.get(
                                                new TopicPartition(
                                                        topic.name(), partition.partitionIndex()));
                                if (polled != null) {
                                    onOffset(
                                            polled,
                                            timestamp,
                                            ErrorCode.of(partition.errorCode()),
                                            partition.offset());
                                }
                            }
                        }
                        then.run();
                    });
        }

        private void onOffset(PolledLog polled, long timestamp, ErrorCode error, long offset) {
            if (error == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
                deniedSinceMs = deniedTopics.isEmpty() ? clock.monotonicMs() : deniedSinceMs;
                deniedTopics.add(polled.topic);
                warnings.warn(
                        error,
                        () ->
                                "Broker %d denied ListOffsets for topic %s, so the balancer estimates write rates from log sizes alone. Grant the brokers' principal Describe on all topics"
                                        .formatted(brokerId, polled.topic));
            } else if (error == ErrorCode.NONE && timestamp == OffsetForTime.EARLIEST) {
                polled.startOffset = offset;
            } else if (error == ErrorCode.NONE) {
                polled.endOffset = offset;
            }
        }

        private LoadSample sample(DescribedBroker described) {
            var current = new HashMap<PartitionId, Replica>();
            var reports = new ArrayList<ReplicaReport>();
            for (PolledLog polled : described.logs()) {
                Replica replica = replicas.get(polled.partition);
                if (replica == null) {
                    replica = new Replica(new LogGrowth(), new ReplicaMeter());
                }
                long appended =
                        replica.growth()
                                .update(polled.sizeBytes, polled.startOffset, polled.endOffset);
                long read = ReplicaMeter.UNKNOWN;
                if (appended != ReplicaMeter.UNKNOWN && polled.registration.leader() == brokerId) {
                    read = reads.readBytes(polled.partition.topicId(), appended);
                }
                replica.meter().update(polled.registration, brokerId, appended, read, describedMs);
                current.put(polled.partition, replica);
                reports.add(replica.meter().report(polled.partition, polled.sizeBytes));
            }
            replicas = current;
            return new LoadSample(described.directories(), ReplicaTable.EMPTY.with(reports));
        }

        private <Q extends Message, R extends Message> void send(
                Api<Q, R> api, Q request, Consumer<R> onResponse) {
            channel.send(
                    api,
                    PeerChannel.RequestBuilder.of(request, true),
                    TIMEOUT_MS,
                    outcome ->
                            thread.tryExecute(() -> {
                                switch (outcome) {
                                    case PeerOutcome.Responded<R>(R response, _) ->
                                            onResponse.accept(response);
                                    case PeerOutcome.Unsupported<R> _ ->
                                            fail("it does not support " + api);
                                    case PeerOutcome.Failed<R>(_, String reason) -> fail(reason);
                                }
                            }));
        }

        private void fail(String reason) {
            if (++failures == FAILURES_BEFORE_WARNING) {
                log.warn(
                        "Failed to poll the load of broker {}: {}. Retrying; until then the balancer has no current figures for it",
                        brokerId,
                        reason);
            }
            onDone.accept(null);
        }
    }
}

package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.client.LocalBroker.Pending;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsRequest.DescribableLogDirTopic;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The sizes of a set of replicas, as reported by their brokers.
public final class ReplicaSizes {
    /// The timeout for all brokers together. A broker that hangs must not keep a user from
    /// canceling a reassignment to it.
    private static final long TIMEOUT_MS = 1_000;

    private final Map<Replica, Long> sizes = new HashMap<>();

    public record Replica(int broker, String topic, int partition) {}

    private ReplicaSizes() {}

    /// Queries each broker once, in parallel. Requires `Describe` on the cluster.
    public static ReplicaSizes query(
            NodeRequests requests, Clock clock, ConsoleUser user, List<Replica> replicas) {
        var inFlight = new HashMap<Integer, CompletableFuture<Pending<DescribeLogDirsResponse>>>();
        replicas.stream()
                .collect(Collectors.groupingBy(Replica::broker))
                .forEach((broker, own) ->
                        inFlight.put(
                                broker,
                                requests.begin(
                                        user, broker, Apis.DESCRIBE_LOG_DIRS, request(own))));
        long deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
        var found = new ReplicaSizes();
        inFlight.forEach((broker, pending) -> {
            try {
                found.add(broker, requests.await(pending, deadlineMs - clock.monotonicMs()));
            } catch (ConsoleException _) {
                // This broker's sizes are shown as unknown.
            }
        });
        return found;
    }

    private static DescribeLogDirsRequest request(List<Replica> replicas) {
        var topics = new HashMap<String, DescribableLogDirTopic>();
        for (Replica replica : replicas) {
            topics.computeIfAbsent(
                            replica.topic(), name -> new DescribableLogDirTopic().topic(name))
                    .partitions()
                    .add(replica.partition());
        }
        return new DescribeLogDirsRequest().topics(List.copyOf(topics.values()));
    }

    private void add(int broker, DescribeLogDirsResponse response) {
        for (var directory : response.results()) {
            for (var topic : directory.topics()) {
                for (var partition : topic.partitions()) {
                    if (!partition.isFutureKey()) {
                        sizes.put(
                                new Replica(broker, topic.name(), partition.partitionIndex()),
                                partition.partitionSize());
                    }
                }
            }
        }
    }

    /// Returns the size, or null if the broker did not respond or does not have the log yet.
    public @Nullable Long bytes(Replica replica) {
        return sizes.get(replica);
    }
}

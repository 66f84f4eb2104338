package dev.odradek.broker.console.usage;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageTag;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Queries the usage of another broker with DescribeLogDirs and ListOffsets, which every Kafka
/// release serves. The requests carry this broker's principal, because all users share the results;
/// the operations of the API decide which of them a user sees.
///
/// Thread-safe. No method blocks.
///
/// @param workers process the responses, which can be large
record PeerUsage(ConsoleNode node, Executor workers) {
    /// The reason why a broker is missing after its connection failed or timed out.
    static final String NO_RESPONSE = "did not respond";

    private static final int TIMEOUT_MS = 10_000;

    /// Limits the time for which one ListOffsets request occupies a thread of the other broker.
    private static final int PARTITIONS_PER_REQUEST = 1_000;

    CompletableFuture<NodeState> state(BrokerRegistration broker, @Nullable NodeState previous) {
        return describe(broker, Scope.NODE)
                .thenApply(response -> {
                    List<NodeState.Directory> directories =
                            response.results().stream()
                                    .map(each ->
                                            new NodeState.Directory(
                                                    each.logDir(),
                                                    each.errorCode() != 0,
                                                    each.totalBytes(),
                                                    each.usableBytes()))
                                    .toList();
                    return NodeState.of(
                            directories, report(response), previous, node.clock().monotonicMs());
                });
    }

    CompletableFuture<BrokerReplicas> replicas(
            BrokerRegistration broker, @Nullable BrokerReplicas previous) {
        TopicsImage topics = node.image().topics();
        return describe(broker, Scope.TOPICS)
                .thenCompose(response -> {
                    UsageReport report = report(response);
                    var replicas =
                            new BrokerReplicas(
                                    report == null ? null : report.topics(),
                                    topics::topic,
                                    node.clock().monotonicMs());
                    List<TopicPartition> led = addReplicas(broker.id(), response, replicas);
                    // The start offsets are queried first, so that none is after its end offset.
                    return offsets(broker, led, OffsetForTime.EARLIEST, replicas)
                            .thenCombine(
                                    offsets(broker, led, OffsetForTime.LATEST, replicas),
                                    (starts, ends) -> {
                                        for (TopicPartition each : led) {
                                            Long start = starts.get(each);
                                            Long end = ends.get(each);
                                            if (start != null && end != null) {
                                                replicas.addLeader(each, start, end);
                                            }
                                        }
                                        return replicas.since(previous);
                                    });
                });
    }

    private CompletableFuture<DescribeLogDirsResponse> describe(
            BrokerRegistration broker, Scope scope) {
        var request =
                new DescribeLogDirsRequest()
                        .topics(scope == Scope.TOPICS ? null : List.of())
                        .unknownTaggedFields(UsageTag.request(scope));
        return send(broker, Apis.DESCRIBE_LOG_DIRS, request)
                .thenApply(response -> {
                    ErrorCode error = ErrorCode.of(response.errorCode());
                    if (error != ErrorCode.NONE) {
                        throw ConsoleException.of(
                                error,
                                error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED
                                        ? "denied the request: grant the brokers' principal Describe on the cluster"
                                        : "returned " + error);
                    }
                    return response;
                });
    }

    private @Nullable UsageReport report(DescribeLogDirsResponse response) {
        try {
            return UsageTag.read(response.unknownTaggedFields(), node.clock().monotonicMs());
        } catch (MalformedMessageException e) {
            throw ConsoleException.of(
                    ErrorCode.CORRUPT_MESSAGE, "sent an invalid usage report: " + e.getMessage());
        }
    }

    /// Adds the logs in a response, and returns the partitions among them that the broker leads.
    private List<TopicPartition> addReplicas(
            int broker, DescribeLogDirsResponse response, BrokerReplicas replicas) {
        TopicsImage topics = node.image().topics();
        var led = new ArrayList<TopicPartition>();
        for (var directory : response.results()) {
            for (var topic : directory.topics()) {
                TopicImage known = topics.topic(topic.name());
                for (var log : topic.partitions()) {
                    if (known == null || log.isFutureKey()) {
                        replicas.addToDirectory(directory.logDir(), log.partitionSize());
                        continue;
                    }
                    // The image's copy of the name is shared by the results of all brokers.
                    var id = new TopicPartition(known.name(), log.partitionIndex());
                    replicas.addReplica(directory.logDir(), id, log.partitionSize());
                    PartitionRegistration partition = known.partition(id.partition());
                    if (partition != null && partition.leader() == broker) {
                        led.add(id);
                    }
                }
            }
        }
        return led;
    }

    /// Returns the offsets, omitting the partitions for which the broker returns an error. A denial
    /// is recorded in `replicas`.
    private CompletableFuture<Map<TopicPartition, Long>> offsets(
            BrokerRegistration broker,
            List<TopicPartition> partitions,
            long timestamp,
            BrokerReplicas replicas) {
        var offsets = new ConcurrentHashMap<TopicPartition, Long>();
        var pending = new ArrayList<CompletableFuture<Void>>();
        for (int from = 0; from < partitions.size(); from += PARTITIONS_PER_REQUEST) {
            int to = Math.min(partitions.size(), from + PARTITIONS_PER_REQUEST);
            pending.add(
                    send(
                                    broker,
                                    Apis.LIST_OFFSETS,
                                    ListOffsetsMessages.request(
                                            ReplicaIds.CONSUMER,
                                            partitions.subList(from, to),
                                            timestamp))
                            .thenAccept(response -> addOffsets(response, offsets, replicas)));
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> offsets);
    }

    private static void addOffsets(
            ListOffsetsResponse response,
            Map<TopicPartition, Long> offsets,
            BrokerReplicas replicas) {
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == 0 && partition.offset() >= 0) {
                    offsets.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            partition.offset());
                } else if (partition.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                    replicas.denyOffsets();
                }
            }
        }
    }

    /// Sends a request. The future completes on a worker, unless the broker has no address.
    private <Q extends Message, R extends Message> CompletableFuture<R> send(
            BrokerRegistration broker, Api<Q, R> api, Q request) {
        String listener = node.context().interBrokerListener();
        Endpoint endpoint = broker.endpoint(listener).orElse(null);
        if (endpoint == null) {
            return CompletableFuture.failedFuture(unavailable("has no listener " + listener));
        }
        var outcome = new CompletableFuture<PeerOutcome<R>>();
        node.context()
                .peers()
                .channel(ChannelNames.CONSOLE_USAGE, endpoint.address())
                .send(
                        api,
                        PeerChannel.RequestBuilder.of(request, true),
                        TIMEOUT_MS,
                        outcome::complete);
        return outcome.thenApplyAsync(
                result ->
                        switch (result) {
                            case PeerOutcome.Responded<R>(R response, _) -> response;
                            case PeerOutcome.Unsupported<R> _ ->
                                    throw unavailable("does not support " + api);
                            case PeerOutcome.Failed<R> _ -> throw unavailable(NO_RESPONSE);
                        },
                workers);
    }

    private static ConsoleException unavailable(String reason) {
        return ConsoleException.of(ErrorCode.BROKER_NOT_AVAILABLE, reason);
    }
}

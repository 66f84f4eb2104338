package dev.odradek.broker.console.usage;

import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.usage.BrokerCache.Target;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.load.LogPoll;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.replica.usage.OldClientsTag;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageTag;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Queries the usage of another broker with a [LogPoll]. The requests carry this broker's
/// principal, because all users share the results; the operations of the API decide which of them a
/// user sees.
///
/// Thread-safe. No method blocks.
///
/// @param workers process the responses, which can be large
record PeerUsage(ConsoleNode node, Executor workers) {
    /// The reason why a broker is missing after its connection failed or timed out.
    static final String NO_RESPONSE = "did not respond";

    static final String DENIED =
            "denied the request: grant the brokers' principal Describe on the cluster";

    CompletableFuture<NodeState> state(Target broker, @Nullable NodeState previous) {
        var result = new CompletableFuture<NodeState>();
        poll(broker, result)
                .describe(
                        request(Scope.NODE),
                        response -> result.complete(state(response, previous)));
        return result;
    }

    private NodeState state(DescribeLogDirsResponse response, @Nullable NodeState previous) {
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
                directories,
                report(response),
                nodeReport(response.unknownTaggedFields()),
                previous,
                node.clock().monotonicMs());
    }

    CompletableFuture<BrokerReplicas> replicas(Target broker, @Nullable BrokerReplicas previous) {
        TopicsImage topics = node.image().topics();
        var result = new CompletableFuture<BrokerReplicas>();
        LogPoll poll = poll(broker, result);
        poll.describe(
                request(Scope.TOPICS),
                response -> {
                    UsageReport report = report(response);
                    var replicas =
                            new BrokerReplicas(
                                    report == null ? null : report.topics(),
                                    topics::topic,
                                    node.clock().monotonicMs());
                    List<TopicPartition> led = addReplicas(broker.id(), response, replicas);
                    var denied = new HashSet<String>();
                    poll.listOffsets(
                            ReplicaIds.CONSUMER,
                            led,
                            denied,
                            offsets -> {
                                offsets.forEach(replicas::addLeader);
                                if (!denied.isEmpty()) {
                                    replicas.denyOffsets();
                                }
                                result.complete(replicas.since(previous));
                            });
                });
        return result;
    }

    CompletableFuture<OldClientReport> oldClients(Target broker) {
        var result = new CompletableFuture<OldClientReport>();
        var request =
                new DescribeLogDirsRequest()
                        .topics(List.of())
                        .unknownTaggedFields(List.of(OldClientsTag.request()));
        poll(broker, result)
                .describe(
                        request,
                        response -> result.complete(oldClients(response, node.clock().wallMs())));
        return result;
    }

    static OldClientReport oldClients(DescribeLogDirsResponse response, long wallMs) {
        try {
            OldClientReport report = OldClientsTag.read(response.unknownTaggedFields(), wallMs);
            if (report == null) {
                throw ConsoleException.of(
                        ErrorCode.UNSUPPORTED_VERSION, "runs Apache Kafka or an earlier Odradek");
            }
            return report;
        } catch (MalformedMessageException e) {
            throw ConsoleException.of(
                    ErrorCode.CORRUPT_MESSAGE,
                    "sent an invalid list of clients: " + e.getMessage());
        }
    }

    /// Returns a poll that fails `result` if a request fails or a callback throws.
    private LogPoll poll(Target broker, CompletableFuture<?> result) {
        return new LogPoll(
                BrokerClient.of(node.context(), ChannelNames.CONSOLE_USAGE, LogPoll.TIMEOUT_MS),
                broker.id(),
                task -> workers.execute(() -> runOrFail(task, result)),
                e -> result.completeExceptionally(ConsoleException.of(e.error(), reason(e))));
    }

    private static void runOrFail(Runnable task, CompletableFuture<?> result) {
        try {
            task.run();
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            result.completeExceptionally(e);
        }
    }

    private String reason(RequestFailedException failure) {
        return switch (failure.error()) {
            case NETWORK_EXCEPTION, BROKER_NOT_AVAILABLE -> NO_RESPONSE;
            case LISTENER_NOT_FOUND -> "has no listener " + node.context().interBrokerListener();
            case UNSUPPORTED_VERSION -> "is too old: " + failure.reason();
            case CLUSTER_AUTHORIZATION_FAILED -> DENIED;
            default -> "returned " + failure.error();
        };
    }

    private static DescribeLogDirsRequest request(Scope scope) {
        var fields = new ArrayList<>(UsageTag.request(scope));
        if (scope == Scope.NODE) {
            fields.add(NodeReportTag.request());
        }
        return new DescribeLogDirsRequest()
                .topics(scope == Scope.TOPICS ? null : List.of())
                .unknownTaggedFields(fields);
    }

    static @Nullable NodeReport nodeReport(List<RawTaggedField> fields) {
        try {
            return NodeReportTag.read(fields);
        } catch (MalformedMessageException e) {
            throw ConsoleException.of(
                    ErrorCode.CORRUPT_MESSAGE, "sent an invalid node report: " + e.getMessage());
        }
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
}

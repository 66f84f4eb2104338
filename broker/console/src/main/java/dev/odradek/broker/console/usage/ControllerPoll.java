package dev.odradek.broker.console.usage;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.usage.BrokerCache.Target;
import dev.odradek.broker.console.usage.NodeStatus.Software;
import dev.odradek.broker.load.LogPoll;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.wire.Api;
import dev.odradek.wire.DescribeQuorumMessages;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeQuorumResponse;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Queries the controllers that are not brokers, with this broker's principal on the controller
/// listener.
///
/// Thread-safe. No method blocks.
record ControllerPoll(ConsoleNode node) {
    /// Longer than the interval of the polls, because a controller logs each request that it
    /// denies.
    static final long IDENTIFY_RETRY_MS = 60_000;

    /// @param identifiedMs the monotonic time of the last attempt to identify the software
    record Result(NodeStatus status, long identifiedMs) {
        /// Whether this result still applies to a controller that has responded without a report.
        boolean isReusable(long nowMs) {
            return status.report() == null
                    && (status.software() != Software.UNKNOWN
                            || nowMs - identifiedMs < IDENTIFY_RETRY_MS);
        }
    }

    /// Returns the voters, because a controller stays registered after its removal. A broker that
    /// finds a static quorum through its bootstrap servers knows only the leader.
    List<Target> targets() {
        ClusterImage image = node.image();
        var ids = new TreeSet<>(quorum().voters().ids());
        ids.add(node.controllerId());
        return ids.stream()
                .filter(id -> id >= 0 && image.broker(id) == null)
                .map(id -> new Target(id, Objects.hashCode(image.controllers().get(id)), false))
                .toList();
    }

    private MetadataQuorum quorum() {
        return node.context().metadata().quorum();
    }

    CompletableFuture<Result> status(Target controller, @Nullable Result previous) {
        var request =
                DescribeQuorumMessages.request()
                        .unknownTaggedFields(List.of(NodeReportTag.request()));
        return send(controller.id(), Apis.DESCRIBE_QUORUM, request)
                .thenCompose(response -> status(controller.id(), response, previous));
    }

    private CompletableFuture<Result> status(
            int id, DescribeQuorumResponse response, @Nullable Result previous) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        ConsoleException.check(
                error.code(),
                error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED
                        ? PeerUsage.DENIED
                        : "returned " + error);
        NodeReport report = PeerUsage.nodeReport(response.unknownTaggedFields());
        long nowMs = node.clock().monotonicMs();
        if (report != null) {
            return CompletableFuture.completedFuture(
                    new Result(new NodeStatus(Software.ODRADEK, report), nowMs));
        }
        return previous != null && previous.isReusable(nowMs)
                ? CompletableFuture.completedFuture(previous)
                : identify(id)
                        .thenApply(software -> new Result(new NodeStatus(software, null), nowMs));
    }

    /// Distinguishes Odradek 1.0.0 from Kafka by the names of its loggers.
    private CompletableFuture<Software> identify(int id) {
        var loggers =
                new DescribeConfigsRequest.DescribeConfigsResource()
                        .resourceType(ConfigResource.Type.BROKER_LOGGER.code())
                        .resourceName(Integer.toString(id))
                        .configurationKeys(null);
        return send(
                        id,
                        Apis.DESCRIBE_CONFIGS,
                        new DescribeConfigsRequest().resources(List.of(loggers)))
                .thenApply(ControllerPoll::software);
    }

    private static Software software(DescribeConfigsResponse response) {
        var loggers = response.results().stream().flatMap(each -> each.configs().stream()).toList();
        if (loggers.isEmpty()) {
            return Software.UNKNOWN;
        }
        return loggers.stream().anyMatch(each -> each.name().startsWith("dev.odradek."))
                ? Software.ODRADEK
                : Software.KAFKA;
    }

    private <Q extends Message, R extends Message> CompletableFuture<R> send(
            int id, Api<Q, R> api, Q request) {
        String listener = node.context().config().listeners().controllerNames().getFirst();
        List<QuorumEndpoint> endpoints =
                quorum().voters().get(id) == null
                        ? quorum().leaderEndpoints()
                        : quorum().voters().endpoints(id);
        QuorumEndpoint endpoint =
                endpoints.stream()
                        .filter(each -> each.listener().equals(listener))
                        .findAny()
                        .orElse(null);
        if (endpoint == null) {
            return CompletableFuture.failedFuture(
                    ConsoleException.of(
                            ErrorCode.LISTENER_NOT_FOUND, "has no listener " + listener));
        }
        var result = new CompletableFuture<R>();
        Consumer<PeerOutcome<R>> onDone =
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<R>(R response, _)) {
                        result.complete(response);
                    } else if (outcome instanceof PeerOutcome.Unsupported<R>) {
                        result.complete(
                                api.errorReply(
                                        request,
                                        api.highestVersion(),
                                        ErrorCode.UNSUPPORTED_VERSION));
                    } else {
                        result.completeExceptionally(
                                ConsoleException.of(
                                        ErrorCode.NETWORK_EXCEPTION, PeerUsage.NO_RESPONSE));
                    }
                };
        node.controllers()
                .channel(
                        ChannelNames.CONSOLE_USAGE,
                        new PeerAddress(endpoint.host(), endpoint.port()))
                .send(
                        api,
                        PeerChannel.RequestBuilder.of(request, true),
                        LogPoll.TIMEOUT_MS,
                        onDone);
        return result;
    }
}

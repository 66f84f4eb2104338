package dev.odradek.broker.mirror.cli;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/// Lets the main thread query a cluster step by step. Failures are thrown as
/// [CompletionException]s.
///
/// @param file the client properties, for error messages
record BlockingCluster(RemoteCluster remote, Path file) {
    /// The number of attempts at the first request. On a busy machine, a new JVM can need longer
    /// than the request timeout to set up TLS and SASL.
    private static final int CONNECT_ATTEMPTS = 3;

    /// Starts a call on the event loop, and waits for its result.
    <T> T call(Function<RemoteCluster, CompletableFuture<T>> call) {
        return completedFuture(remote).thenComposeAsync(call, remote.loop()::execute).join();
    }

    /// Runs a call for each item on the event loop, in batches of `inFlight` concurrent calls, and
    /// waits for all of them.
    <T> void callForEach(
            Collection<T> items, int inFlight, Function<T, CompletableFuture<?>> call) {
        call(_ ->
                Futures.inBatches(items, inFlight, batch -> Futures.all(batch, call))
                        .thenApply(_ -> true));
    }

    <Q extends Message, R extends Message> R send(Api<Q, R> api, Q request) {
        return call(_ -> remote.sendToAny(api, _ -> request));
    }

    /// Connects to the cluster and returns its metadata. A failure of this first request is usually
    /// due to the client properties, so the error refers to them.
    RemoteMetadata connect() {
        for (int attempt = 1; ; attempt++) {
            try {
                return call(RemoteCluster::refresh);
            } catch (CompletionException e) {
                if (attempt == CONNECT_ATTEMPTS || !MirrorException.isRetriable(e)) {
                    throw new MirrorException(
                            "Cannot connect to the %s. %s. Check bootstrap.servers, security.protocol and the ssl.* and sasl.* settings in %s"
                                    .formatted(remote, MirrorException.reason(e), file));
                }
            }
        }
    }

    /// Sends a request to all brokers at once, and returns the responses by broker ID.
    <Q extends Message, R extends Message> Results<Integer, R> sendToAll(Api<Q, R> api, Q request) {
        var results = new Results<Integer, R>();
        return call(_ -> {
            var brokers = remote.view().brokers();
            return RemoteCluster.scatter(
                    brokers.keySet(),
                    brokers::get,
                    results,
                    (address, ids) ->
                            remote.send(address, api, _ -> request)
                                    .thenAccept(response ->
                                            results.values().put(ids.getFirst(), response)));
        });
    }

    /// Returns the brokers that are known not to support mirrors. It tests whether they add
    /// Odradek's node report to a DescribeLogDirs response, because every release that supports
    /// mirrors does.
    List<Integer> brokersWithoutMirrors() {
        var responses = sendToAll(Apis.DESCRIBE_LOG_DIRS, NodeReportTag.probe()).values();
        responses.values().removeIf(each -> !NodeReportTag.isUnsupported(each));
        return List.copyOf(responses.keySet());
    }
}

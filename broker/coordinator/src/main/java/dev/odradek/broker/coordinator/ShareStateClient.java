package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.coordinator.CoordinatorDirectory.Endpoint;
import dev.odradek.broker.coordinator.CoordinatorDirectory.LookupResult;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.Outbox;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client for one API of the share coordinators. It retries with exponential backoff while a
/// coordinator is unavailable, moving or loading, and calls this broker's own coordinator without a
/// connection.
///
/// Each share partition is routed independently. Partitions queued for the same broker are batched
/// into one request per group.
///
/// Source: Kafka 4.3.1 PersisterStateManager.
///
/// @param <Q> the request type
/// @param <R> the response type
/// @param <P> the per-partition request data
/// @param <A> the per-partition result
@OwnedBy("any thread")
final class ShareStateClient<Q extends Message, R extends Message, P, A> {
    private static final Logger log = LoggerFactory.getLogger(ShareStateClient.class);

    private static final long INITIAL_BACKOFF_MS = 20;
    private static final long MAX_BACKOFF_MS = 1_000;

    private final ShareStateApi<Q, R, P, A> api;
    private final ShareStateRoutes routes;
    private final RateLimitedLog timeoutLog;
    private final Map<Endpoint, Remote> remotes = new ConcurrentHashMap<>();

    ShareStateClient(ShareStateApi<Q, R, P, A> api, ShareStateRoutes routes) {
        this.api = api;
        this.routes = routes;
        timeoutLog =
                RateLimitedLog.forBursts(
                        log, routes.timers()::schedule, "share state requests that timed out");
    }

    /// @param then called once, on any thread, with the results in request order
    void submit(Q request, Consumer<R> then) {
        List<Part<P>> parts = api.parts(request);
        var results =
                new ResultCollector<Part<A>>(parts.size(), all -> then.accept(api.response(all)));
        var pendingRequests = new ArrayList<PendingRequest>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            pendingRequests.add(
                    pendingRequest(
                            api.key(api.groupId(request), parts.get(i)),
                            parts.get(i),
                            result -> results.set(index, result)));
        }
        send(pendingRequests);
    }

    /// @param then called once, on any thread
    PendingRequest pendingRequest(SharePartitionKey key, Part<P> part, Consumer<Part<A>> then) {
        return new PendingRequest(key, part, then);
    }

    void send(List<PendingRequest> pendingRequests) {
        var idle = new ArrayList<Remote>();
        for (PendingRequest pendingRequest : pendingRequests) {
            int partition = routes.local().runtime().partitionFor(pendingRequest.key.toString());
            LookupResult located =
                    routes.directory().locate(CoordinatorType.SHARE, partition, routes.listener());
            switch (located) {
                case LookupResult.Found(var endpoint) when endpoint.nodeId() == routes.brokerId() ->
                        pendingRequest.sendLocally();
                case LookupResult.Found(var endpoint) -> {
                    Remote remote = remotes.computeIfAbsent(endpoint, Remote::new);
                    if (remote.add(pendingRequest)) {
                        idle.add(remote);
                    }
                }
                case LookupResult.NoTopic _ -> {
                    routes.directory().createTopic(CoordinatorType.SHARE);
                    pendingRequest.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
                }
                case LookupResult.NoLeader _ ->
                        pendingRequest.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            }
        }
        idle.forEach(Remote::sendNext);
    }

    /// The request for one share partition, until it has a result.
    final class PendingRequest {
        private final SharePartitionKey key;
        private final Part<P> part;
        private final Consumer<Part<A>> then;
        private final long sinceNanos = routes.clock().nanoTime();
        private int failures;

        private PendingRequest(SharePartitionKey key, Part<P> part, Consumer<Part<A>> then) {
            this.key = key;
            this.part = part;
            this.then = then;
        }

        private void sendLocally() {
            routes.local()
                    .submit(
                            api,
                            api.request(key.groupId(), List.of(part)),
                            response -> onResult(api.results(response).getFirst()));
        }

        private void onResult(Part<A> result) {
            ErrorCode error = api.error(result.content());
            switch (error) {
                case COORDINATOR_NOT_AVAILABLE,
                        COORDINATOR_LOAD_IN_PROGRESS,
                        NOT_COORDINATOR,
                        UNKNOWN_TOPIC_OR_PARTITION ->
                        failed(error);
                default -> then.accept(result);
            }
        }

        /// Schedules a retry, or delivers the error if the timeout has expired. Neither runs before
        /// this method returns.
        private void failed(ErrorCode error) {
            long tookMs = TimeUnit.NANOSECONDS.toMillis(routes.clock().nanoTime() - sinceNanos);
            if (tookMs < routes.timeoutMs()) {
                long backoffMs =
                        ExponentialBackoff.delayMs(INITIAL_BACKOFF_MS, failures++, MAX_BACKOFF_MS);
                routes.timers().schedule(backoffMs, () -> send(List.of(this)));
                return;
            }
            timeoutLog.info(() ->
                    LogText.line(
                            ("%s for share partition %s timed out after %d ms of retries to the"
                                            + " share coordinator: %s")
                                    .formatted(api.api(), key, tookMs, error)));
            String message =
                    "The request to the share coordinator timed out after %d ms: %s"
                            .formatted(tookMs, error.message());
            if (!routes.timers()
                    .tryExecute(() -> then.accept(api.errorResult(key, error, message)))) {
                log.debug(
                        "Dropped the response to {} because the node is shutting down", api.api());
            }
        }
    }

    /// A coordinator on another broker.
    private final class Remote extends Outbox<PendingRequest> {
        private final Endpoint broker;

        Remote(Endpoint broker) {
            this.broker = broker;
        }

        /// A request is for one group, and its response has only one result per partition.
        @Override
        protected Predicate<PendingRequest> newBatch(PendingRequest first) {
            var keys = new HashSet<SharePartitionKey>();
            return each -> each.key.groupId().equals(first.key.groupId()) && keys.add(each.key);
        }

        @Override
        protected void send(List<PendingRequest> sent) {
            Q request =
                    api.request(
                            sent.getFirst().key.groupId(),
                            sent.stream().map(pendingRequest -> pendingRequest.part).toList());
            routes.channels()
                    .channel(
                            ChannelNames.SHARE_STATE, new PeerAddress(broker.host(), broker.port()))
                    .send(
                            api.api(),
                            _ -> request,
                            routes.timeoutMs(),
                            outcome -> complete(() -> onOutcome(sent, outcome)));
        }

        private void onOutcome(List<PendingRequest> sent, PeerOutcome<R> outcome) {
            switch (outcome) {
                case PeerOutcome.Responded<R>(var response, _) -> onResponse(sent, response);
                case PeerOutcome.Unsupported<R> _ -> {
                    String message =
                            "Broker %d has no share coordinator.".formatted(broker.nodeId());
                    sent.forEach(pendingRequest ->
                            pendingRequest.then.accept(
                                    api.errorResult(
                                            pendingRequest.key,
                                            ErrorCode.UNSUPPORTED_VERSION,
                                            message)));
                }
                case PeerOutcome.Failed<R> failed -> {
                    log.debug(
                            "{} request to broker {} failed: {}",
                            api.api(),
                            broker.nodeId(),
                            failed.reason());
                    // The queued ones are routed again too. Each group would otherwise wait for a
                    // timeout of its own, even after its coordinator has moved.
                    Stream.concat(sent.stream(), takeAll().stream())
                            .forEach(each -> each.failed(ErrorCode.NETWORK_EXCEPTION));
                }
            }
        }

        private void onResponse(List<PendingRequest> sent, R response) {
            var results = new HashMap<SharePartitionKey, Part<A>>();
            String groupId = sent.getFirst().key.groupId();
            for (Part<A> result : api.results(response)) {
                var key =
                        new SharePartitionKey(
                                groupId, result.topicId(), api.index(result.content()));
                results.put(key, result);
            }
            for (PendingRequest pendingRequest : sent) {
                Part<A> result = results.get(pendingRequest.key);
                if (result == null) {
                    pendingRequest.failed(ErrorCode.UNKNOWN_SERVER_ERROR);
                } else {
                    pendingRequest.onResult(result);
                }
            }
        }
    }
}

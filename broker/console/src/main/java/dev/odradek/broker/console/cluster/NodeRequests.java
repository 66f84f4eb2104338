package dev.odradek.broker.console.cluster;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.LocalBroker;
import dev.odradek.broker.client.LocalBroker.Pending;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.dispatch.RequestQuotas.Charge;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.security.acl.AuthorizationResult;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Executes Kafka requests for console users. Local requests go through the same handlers as client
/// requests, with the user's permissions and quotas. Requests to other brokers are sent with this
/// broker's principal, after the local authorizer has allowed them for the user.
///
/// Thread-safe. Must not be called on an event loop.
public final class NodeRequests {
    /// The response timeout. It is added to any wait that the request itself specifies, such as the
    /// maximum wait of a fetch.
    static final int TIMEOUT_MS = 15_000;

    private final NodeContext node;
    private final ConsolePermissions permissions;
    private final WorkerPool workers;

    public NodeRequests(NodeContext node, ConsolePermissions permissions, WorkerPool workers) {
        this.node = node;
        this.permissions = permissions;
        this.workers = workers;
    }

    public UserRequests as(ConsoleUser user) {
        return new UserRequests() {
            @Override
            public <Q extends Message, R extends Message> Call<R> send(
                    int broker, Api<Q, R> api, Q request) {
                CompletableFuture<Pending<R>> pending = begin(user, broker, api, request);
                return timeoutMs -> await(pending, timeoutMs);
            }
        };
    }

    int brokerId() {
        return node.nodeId();
    }

    /// Sends a request to this node and waits for the response.
    ///
    /// @throws ConsoleException if there is no response
    public <Q extends Message, R extends Message> R call(
            ConsoleUser user, Api<Q, R> api, Q request) {
        return await(begin(user, brokerId(), api, request));
    }

    /// Sends a request to a broker and waits for the response.
    ///
    /// @throws ConsoleException if there is no response
    public <Q extends Message, R extends Message> R callBroker(
            int broker, ConsoleUser user, Api<Q, R> api, Q request) {
        return await(begin(user, broker, api, request));
    }

    /// Sends a request to a broker without blocking. The future completes on a worker thread.
    ///
    /// @param waitMs the wait that the request itself specifies, which is added to the timeout
    public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(
            int broker, ConsoleUser user, Api<Q, R> api, Q request, int waitMs) {
        CompletableFuture<Pending<R>> pending = begin(user, broker, api, request);
        var limit =
                node.lifecycleQueue()
                        .schedule(
                                waitMs + TIMEOUT_MS,
                                () -> pending.completeExceptionally(timeoutError()));
        var _ = pending.whenComplete((_, _) -> limit.cancel());
        return pending.thenApplyAsync(NodeRequests::read, workers::execute);
    }

    /// Returns a future that completes on a worker thread once `calls` has succeeded or failed.
    public CompletableFuture<?> onWorker(CompletableFuture<?> calls) {
        return calls.handleAsync((_, _) -> null, workers::execute);
    }

    /// Waits for a request that [#begin] started.
    ///
    /// @throws ConsoleException if there is no response
    <R> R await(CompletableFuture<Pending<R>> pending) {
        return await(pending, TIMEOUT_MS);
    }

    /// Waits with a custom timeout, for data that a page can be shown without.
    <R> R await(CompletableFuture<Pending<R>> pending, long timeoutMs) {
        try {
            return read(pending.get(timeoutMs, TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConsoleException error) {
                throw error;
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException _) {
            ConsoleException error = timeoutError();
            if (pending.completeExceptionally(error)) {
                throw error;
            }
            return read(pending.join());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            pending.completeExceptionally(timeoutError());
            throw ConsoleException.of(ErrorCode.BROKER_NOT_AVAILABLE, "The node is shutting down");
        }
    }

    private static <R> R read(Pending<R> pending) {
        try {
            return pending.read();
        } catch (RequestFailedException e) {
            throw ConsoleException.of(e.error(), e.reason());
        }
    }

    private static ConsoleException timeoutError() {
        return ConsoleException.of(
                ErrorCode.REQUEST_TIMED_OUT,
                "The request timed out after "
                        + TIMEOUT_MS / 1000
                        + " s; check whether it took effect");
    }

    /// Sends a request to a broker. The caller must await the result.
    <Q extends Message, R extends Message> CompletableFuture<Pending<R>> begin(
            ConsoleUser user, int broker, Api<Q, R> api, Q request) {
        long throttledMs = user.throttledMs();
        if (throttledMs > 0) {
            return CompletableFuture.failedFuture(ConsoleException.throttled(throttledMs));
        }
        return broker == brokerId()
                ? new LocalBroker(node, user.connection(), ConsoleUser.CLIENT_ID, user::throttle)
                        .begin(api, request)
                : beginRemote(user, broker, api, request);
    }

    private <Q extends Message, R extends Message> CompletableFuture<Pending<R>> beginRemote(
            ConsoleUser user, int broker, Api<Q, R> api, Q request) {
        AuthorizationResult<R> checked = permissions.check(user, api, request);
        R error = checked.errorResponse();
        if (error != null) {
            return CompletableFuture.completedFuture(() -> error);
        }
        return api.equals(Apis.FETCH)
                ? chargeFetch(user, request)
                        .thenCompose(
                                charge -> sendRemote(user, broker, api, request, checked, charge))
                : sendRemote(user, broker, api, request, checked, Charge.NONE);
    }

    private <Q extends Message, R extends Message> CompletableFuture<Pending<R>> sendRemote(
            ConsoleUser user,
            int broker,
            Api<Q, R> api,
            Q request,
            AuthorizationResult<R> checked,
            Charge charge) {
        var pending = new CompletableFuture<Pending<R>>();
        // Fetches have their own pool, which live tails could fill.
        String channelName =
                api.equals(Apis.FETCH) ? ChannelNames.CONSOLE_FETCH : ChannelNames.CONSOLE;
        BrokerClient.pooled(node, channelName, TIMEOUT_MS)
                .send(
                        broker,
                        api,
                        request,
                        response -> {
                            nameTopics(response);
                            throttle(user, charge, response);
                            pending.complete(() -> permissions.complete(user, checked, response));
                        },
                        e -> pending.completeExceptionally(failure(broker, api, e.error())));
        return pending;
    }

    /// Charges a fetch from another broker to the user's quotas on this broker, because the other
    /// broker sees only this broker's principal.
    private CompletableFuture<Charge> chargeFetch(ConsoleUser user, Message request) {
        RequestContext context = user.context(Apis.FETCH.highestVersion());
        RequestQuotas quotas = node.dispatcher().quotas();
        return Objects.requireNonNullElse(
                        quotas.pendingFor(context, request),
                        CompletableFuture.completedFuture(quotas))
                .thenApply(known -> {
                    Charge charge = known.begin(context, request, 0);
                    charge.handled();
                    return charge;
                });
    }

    private static void throttle(ConsoleUser user, Charge charge, Message response) {
        if (response instanceof FetchResponse fetched) {
            int timeMs = Math.max(charge.completed(fetched), fetched.throttleTimeMs());
            if (timeMs > 0) {
                user.throttle(timeMs);
            }
        }
    }

    private static ConsoleException failure(int broker, Api<?, ?> api, ErrorCode error) {
        if (error == ErrorCode.UNSUPPORTED_VERSION) {
            return ConsoleException.of(
                    error,
                    "Broker %d runs an older release that does not support this %s request"
                            .formatted(broker, api));
        }
        String state =
                error == ErrorCode.NETWORK_EXCEPTION ? "did not respond" : "is not available";
        return ConsoleException.of(
                ErrorCode.BROKER_NOT_AVAILABLE, "Broker " + broker + " " + state);
    }

    /// Fills in the topic names of an OffsetFetch response, because newer versions carry only topic
    /// IDs and the authorizer needs names.
    private void nameTopics(Message response) {
        if (response instanceof OffsetFetchResponse offsets) {
            for (var group : offsets.groups()) {
                for (var topic : group.topics()) {
                    TopicImage known = node.image().topics().topic(topic.topicId());
                    if (topic.name().isEmpty() && known != null) {
                        topic.name(known.name());
                    }
                }
                // Drop topics with an unknown ID, because they cannot be authorized without a name.
                // If they were kept, the caller might resolve the name later and show them
                // unchecked.
                group.topics().removeIf(topic -> topic.name().isEmpty());
            }
        }
    }
}

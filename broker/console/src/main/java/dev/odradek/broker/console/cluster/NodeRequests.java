package dev.odradek.broker.console.cluster;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.cluster.HandlerCall.Pending;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.RequestQuotas.Charge;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.security.acl.AuthorizationResult;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.FramePart;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Executes Kafka requests for console users. Local requests go through the same handlers as client
/// requests, with the user's permissions and quotas. Requests to other brokers are sent with this
/// broker's principal, after the local authorizer has allowed them for the user.
///
/// Thread-safe. Must not be called on an event loop.
public final class NodeRequests {
    /// The response timeout. It is added to any wait that the request itself specifies, such as the
    /// maximum wait of a fetch.
    static final int TIMEOUT_MS = 15_000;

    private final int brokerId;
    private final String interBrokerListener;
    private final RequestDispatcher dispatcher;
    private final ColdReads coldReads;
    private final PeerChannels peers;
    private final Supplier<ClusterImage> image;
    private final ConsolePermissions permissions;
    private final WorkerPool workers;
    private final TaskQueue timer;
    private final Clock clock;

    /// @param brokerId the ID of this node
    public NodeRequests(
            int brokerId,
            String interBrokerListener,
            RequestDispatcher dispatcher,
            ColdReads coldReads,
            PeerChannels peers,
            Supplier<ClusterImage> image,
            ConsolePermissions permissions,
            WorkerPool workers,
            TaskQueue timer,
            Clock clock) {
        this.brokerId = brokerId;
        this.interBrokerListener = interBrokerListener;
        this.dispatcher = dispatcher;
        this.coldReads = coldReads;
        this.peers = peers;
        this.image = image;
        this.permissions = permissions;
        this.workers = workers;
        this.timer = timer;
        this.clock = clock;
    }

    int brokerId() {
        return brokerId;
    }

    /// Sends a request to this node and waits for the response.
    ///
    /// @throws ConsoleException if there is no response
    public <Q extends Message, R extends Message> R call(
            ConsoleUser user, Api<Q, R> api, Q request) {
        return await(begin(user, brokerId, api, request));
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
                timer.schedule(
                        waitMs + TIMEOUT_MS, () -> pending.completeExceptionally(timeoutError()));
        var _ = pending.whenComplete((_, _) -> limit.cancel());
        return pending.thenApplyAsync(Pending::read, workers::execute);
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
            return pending.get(timeoutMs, TimeUnit.MILLISECONDS).read();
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
            return pending.join().read();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            pending.completeExceptionally(timeoutError());
            throw ConsoleException.of(ErrorCode.BROKER_NOT_AVAILABLE, "The node is shutting down");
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
        return broker == brokerId
                ? beginLocal(user, api, request)
                : beginRemote(user, broker, api, request);
    }

    private <Q extends Message, R extends Message> CompletableFuture<Pending<R>> beginLocal(
            ConsoleUser user, Api<Q, R> api, Q request) {
        RequestHandler<?, ?> handler = dispatcher.handler(ListenerRole.BROKER, api.key());
        if (handler == null) {
            throw new IllegalStateException("No handler for " + api);
        }
        short version = handler.versions().highest();
        ByteBuf frame = frame(api, version, request);
        var pending = new CompletableFuture<Pending<R>>();
        var call = new HandlerCall<>(user, api, version, coldReads, pending);
        var connection = user.connection();
        connection
                .loop()
                .execute(() -> dispatcher.dispatch(connection, frame, clock.nanoTime(), call));
        return pending;
    }

    private static ByteBuf frame(Api<?, ?> api, short version, Message request) {
        var header =
                new RequestHeader()
                        .requestApiKey(api.key().id())
                        .requestApiVersion(version)
                        .clientId(ConsoleUser.CLIENT_ID);
        List<FramePart> parts = RequestFrames.write(Unpooled.buffer(), header, request);
        if (parts.size() == 1 && parts.getFirst() instanceof FramePart.Bytes(ByteBuf frame)) {
            return frame.skipBytes(Integer.BYTES);
        }
        throw new IllegalArgumentException(
                "The " + api + " request has records that are not in memory");
    }

    private <Q extends Message, R extends Message> CompletableFuture<Pending<R>> beginRemote(
            ConsoleUser user, int broker, Api<Q, R> api, Q request) {
        BrokerRegistration registration = image.get().broker(broker);
        Endpoint endpoint =
                registration == null || registration.fenced()
                        ? null
                        : registration.endpoint(interBrokerListener).orElse(null);
        if (endpoint == null) {
            return CompletableFuture.failedFuture(
                    ConsoleException.of(
                            ErrorCode.BROKER_NOT_AVAILABLE,
                            "Broker " + broker + " is not available"));
        }
        AuthorizationResult<R> checked = permissions.check(user, api, request);
        R error = checked.errorResponse();
        if (error != null) {
            return CompletableFuture.completedFuture(() -> error);
        }
        var pending = new CompletableFuture<Pending<R>>();
        Charge charge = api.equals(Apis.FETCH) ? chargeFetch(user, request) : Charge.NONE;
        // Fetches have their own channel. Responses on a channel arrive in order, so a fetch that
        // waits for records would delay other requests.
        String channelName =
                api.equals(Apis.FETCH) ? ChannelNames.CONSOLE_FETCH : ChannelNames.CONSOLE;
        peers.channel(channelName, endpoint.address())
                .send(
                        api,
                        _ -> request,
                        TIMEOUT_MS,
                        outcome -> {
                            if (outcome instanceof PeerOutcome.Responded<R>(R response, _)) {
                                prepareResponse(response);
                                throttle(user, charge, response);
                                pending.complete(
                                        () -> permissions.complete(user, checked, response));
                            } else {
                                pending.completeExceptionally(failure(broker, api, outcome));
                            }
                        });
        return pending;
    }

    /// Charges a fetch from another broker to the user's quotas on this broker, because the other
    /// broker sees only this broker's principal.
    private Charge chargeFetch(ConsoleUser user, Message request) {
        Charge charge =
                dispatcher
                        .quotas()
                        .begin(user.context(Apis.FETCH.highestStableVersion()), request, 0);
        charge.handled();
        return charge;
    }

    private static void throttle(ConsoleUser user, Charge charge, Message response) {
        if (response instanceof FetchResponse fetched) {
            int timeMs = Math.max(charge.completed(fetched), fetched.throttleTimeMs());
            if (timeMs > 0) {
                user.throttle(timeMs);
            }
        }
    }

    private static ConsoleException failure(int broker, Api<?, ?> api, PeerOutcome<?> outcome) {
        return outcome instanceof PeerOutcome.Unsupported
                ? ConsoleException.of(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "Broker %d runs an older release that does not support this %s request"
                                .formatted(broker, api))
                : ConsoleException.of(
                        ErrorCode.BROKER_NOT_AVAILABLE, "Broker " + broker + " did not respond");
    }

    /// Prepares a response from another broker. Copies the records of a Fetch response, because
    /// they are released with the network frame. Fills in the topic names of an OffsetFetch
    /// response, because newer versions carry only topic IDs and the authorizer needs names.
    private void prepareResponse(Message response) {
        if (response instanceof FetchResponse fetched) {
            for (var topic : fetched.responses()) {
                for (var partition : topic.partitions()) {
                    if (partition.records() instanceof BufferedRecords(ByteBuf records)) {
                        partition.records(new BufferedRecords(Unpooled.copiedBuffer(records)));
                    }
                }
            }
        } else if (response instanceof OffsetFetchResponse offsets) {
            for (var group : offsets.groups()) {
                for (var topic : group.topics()) {
                    TopicImage known = image.get().topics().topic(topic.topicId());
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

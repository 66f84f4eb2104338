package dev.odradek.broker.console.cluster;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.cluster.HandlerCall.Pending;
import dev.odradek.broker.console.json.Refusal;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.Purposes;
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

/// Has Kafka requests of visitors answered: here by the handlers that clients have, with the
/// visitor's rights and quotas; by other brokers in the name of this one, after this one's
/// authorizer has agreed.
///
/// Threads: any but event loops.
public final class NodeRequests {
    /// How long an answer may take, besides what a request is meant to wait.
    static final int TIMEOUT_MS = 15_000;

    private final int brokerId;
    private final String interBrokerListener;
    private final RequestDispatcher dispatcher;
    private final PeerChannels peers;
    private final Supplier<ClusterImage> image;
    private final Rights rights;
    private final WorkerPool workers;
    private final TaskQueue timer;
    private final Clock clock;

    /// @param brokerId of this node
    public NodeRequests(
            int brokerId,
            String interBrokerListener,
            RequestDispatcher dispatcher,
            PeerChannels peers,
            Supplier<ClusterImage> image,
            Rights rights,
            WorkerPool workers,
            TaskQueue timer,
            Clock clock) {
        this.brokerId = brokerId;
        this.interBrokerListener = interBrokerListener;
        this.dispatcher = dispatcher;
        this.peers = peers;
        this.image = image;
        this.rights = rights;
        this.workers = workers;
        this.timer = timer;
        this.clock = clock;
    }

    int brokerId() {
        return brokerId;
    }

    /// Asks this node, and waits.
    ///
    /// @throws Refusal when there is no answer
    public <Q extends Message, R extends Message> R ask(Visitor visitor, Api<Q, R> api, Q request) {
        return await(begin(visitor, brokerId, api, request));
    }

    /// Asks a broker, and waits.
    ///
    /// @throws Refusal when there is no answer
    public <Q extends Message, R extends Message> R askAt(
            int broker, Visitor visitor, Api<Q, R> api, Q request) {
        return await(begin(visitor, broker, api, request));
    }

    /// Asks a broker, and holds no thread meanwhile. The answer comes on a worker.
    ///
    /// @param waitMs what the request is meant to wait
    public <Q extends Message, R extends Message> CompletableFuture<R> askLater(
            int broker, Visitor visitor, Api<Q, R> api, Q request, int waitMs) {
        CompletableFuture<Pending<R>> pending = begin(visitor, broker, api, request);
        var limit =
                timer.schedule(
                        waitMs + TIMEOUT_MS, () -> pending.completeExceptionally(noAnswer()));
        var _ = pending.whenComplete((_, _) -> limit.cancel());
        return pending.thenApplyAsync(Pending::read, workers::execute);
    }

    /// Waits for what [#begin] began.
    ///
    /// @throws Refusal when there is no answer
    <R> R await(CompletableFuture<Pending<R>> pending) {
        return await(pending, TIMEOUT_MS);
    }

    /// The same with less patience, for what a page can do without.
    <R> R await(CompletableFuture<Pending<R>> pending, long timeoutMs) {
        try {
            return pending.get(timeoutMs, TimeUnit.MILLISECONDS).read();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Refusal refusal) {
                throw refusal;
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException _) {
            Refusal refusal = noAnswer();
            if (pending.completeExceptionally(refusal)) {
                throw refusal;
            }
            return pending.join().read();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            pending.completeExceptionally(noAnswer());
            throw Refusal.of(ErrorCode.BROKER_NOT_AVAILABLE, "The node stops");
        }
    }

    private static Refusal noAnswer() {
        return Refusal.of(
                ErrorCode.REQUEST_TIMED_OUT,
                "There was no answer within " + TIMEOUT_MS / 1000 + " s; look whether it was done");
    }

    /// Asks a broker. Whatever is begun has to be awaited.
    <Q extends Message, R extends Message> CompletableFuture<Pending<R>> begin(
            Visitor visitor, int broker, Api<Q, R> api, Q request) {
        long throttledMs = visitor.throttledMs();
        if (throttledMs > 0) {
            return CompletableFuture.failedFuture(
                    Refusal.of(
                            ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                            "Your quota is used up for another " + throttledMs + " ms"));
        }
        return broker == brokerId
                ? beginHere(visitor, api, request)
                : beginThere(visitor, broker, api, request);
    }

    private <Q extends Message, R extends Message> CompletableFuture<Pending<R>> beginHere(
            Visitor visitor, Api<Q, R> api, Q request) {
        RequestHandler<?, ?> handler = dispatcher.handler(ListenerRole.BROKER, api.key());
        if (handler == null) {
            throw new IllegalStateException("nobody answers " + api);
        }
        short version = handler.versions().highest();
        ByteBuf frame = frame(api, version, request);
        var pending = new CompletableFuture<Pending<R>>();
        var call = new HandlerCall<>(visitor, api, version, pending);
        var connection = visitor.connection();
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
                        .clientId(Visitor.CLIENT_ID);
        List<FramePart> parts = RequestFrames.write(Unpooled.buffer(), header, request);
        if (parts.size() == 1 && parts.getFirst() instanceof FramePart.Bytes(ByteBuf frame)) {
            return frame.skipBytes(Integer.BYTES);
        }
        throw new IllegalArgumentException("a " + api + " request has records outside of memory");
    }

    private <Q extends Message, R extends Message> CompletableFuture<Pending<R>> beginThere(
            Visitor visitor, int broker, Api<Q, R> api, Q request) {
        BrokerRegistration registration = image.get().broker(broker);
        Endpoint endpoint =
                registration == null || registration.fenced()
                        ? null
                        : registration.endpoint(interBrokerListener).orElse(null);
        if (endpoint == null) {
            return CompletableFuture.failedFuture(
                    Refusal.of(
                            ErrorCode.BROKER_NOT_AVAILABLE,
                            "Broker " + broker + ", which knows this, is not there"));
        }
        AuthorizationResult<R> checked = rights.check(visitor, api, request);
        R refusal = checked.refusal();
        if (refusal != null) {
            return CompletableFuture.completedFuture(() -> refusal);
        }
        var pending = new CompletableFuture<Pending<R>>();
        // Answers come in order, and fetches may wait for records.
        String purpose = api.equals(Apis.FETCH) ? Purposes.CONSOLE_FETCH : Purposes.CONSOLE;
        peers.channel(purpose, endpoint.address())
                .send(
                        api,
                        _ -> request,
                        TIMEOUT_MS,
                        outcome -> {
                            if (outcome instanceof PeerOutcome.Answered<R>(R response, _)) {
                                complete(response);
                                pending.complete(() -> rights.complete(visitor, checked, response));
                            } else {
                                pending.completeExceptionally(
                                        Refusal.of(
                                                ErrorCode.BROKER_NOT_AVAILABLE,
                                                "Broker " + broker + " did not answer"));
                            }
                        });
        return pending;
    }

    /// Makes what came from another broker complete: records are gone with the frame, and new
    /// versions name topics by their ids alone, which the authorizer does not know.
    private void complete(Message response) {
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
                // A topic without a name cannot be authorized, and might get one later.
                group.topics().removeIf(topic -> topic.name().isEmpty());
            }
        }
    }
}

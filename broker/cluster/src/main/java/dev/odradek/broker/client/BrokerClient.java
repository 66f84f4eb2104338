package dev.odradek.broker.client;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends requests to brokers by ID. It never retries. A request to another broker can fail with:
///
/// | error | cause | sent |
/// | --- | --- | --- |
/// | `BROKER_NOT_AVAILABLE` | the broker is fenced or not registered | no |
/// | `LISTENER_NOT_FOUND` | the broker lacks the listener | no |
/// | `UNSUPPORTED_VERSION` | the broker is too old for the request | no |
/// | `NETWORK_EXCEPTION` | the connection failed, or the request timed out | possibly |
///
/// Other brokers see the principal of the channels, so a caller that acts for a user must authorize
/// the request first.
///
/// Thread-safe if its channels are. No method blocks.
///
/// @param isOptional see [RequestBuilder#isOptional]
/// @param local serves the requests to this broker; if null, they use a channel like any other
public record BrokerClient(
        Supplier<ClusterImage> image,
        String listener,
        Channels channels,
        int timeoutMs,
        boolean isOptional,
        @Nullable LocalBroker local) {

    /// Chooses the connection. A broker serves the requests of a connection in order.
    @FunctionalInterface
    public interface Channels {
        PeerChannel to(int brokerId, PeerAddress address);
    }

    public BrokerClient(
            Supplier<ClusterImage> image, String listener, Channels channels, int timeoutMs) {
        this(image, listener, channels, timeoutMs, false, null);
    }

    /// Returns a client of the inter-broker listener that uses the node's shared channels.
    ///
    /// @param channelName one of [dev.odradek.broker.peer.ChannelNames]
    public static BrokerClient of(NodeContext node, String channelName, int timeoutMs) {
        return of(node, (_, address) -> node.peers().channel(channelName, address), timeoutMs);
    }

    /// Like [#of(NodeContext, String, int)], for unrelated requests that may wait. Each has a
    /// connection to itself, unless many are in flight, so they may run in any order.
    public static BrokerClient pooled(NodeContext node, String channelName, int timeoutMs) {
        return of(node, (_, address) -> node.peers().lease(channelName, address), timeoutMs);
    }

    /// Returns a client of the inter-broker listener.
    public static BrokerClient of(NodeContext node, Channels channels, int timeoutMs) {
        return new BrokerClient(node::image, node.interBrokerListener(), channels, timeoutMs);
    }

    public BrokerClient optional() {
        return new BrokerClient(image, listener, channels, timeoutMs, true, local);
    }

    public BrokerClient withLocal(LocalBroker broker) {
        return new BrokerClient(image, listener, channels, timeoutMs, isOptional, broker);
    }

    /// Sends a request, and calls one of the callbacks: on an event loop, or at once if the broker
    /// has no address. A local request is dropped when the node shuts down.
    ///
    /// @param onResponse may keep the response, because fetched records are [BufferedRecords] on
    ///   the heap
    public <Q extends Message, R extends Message> void send(
            int brokerId,
            Api<Q, R> api,
            Q request,
            Consumer<R> onResponse,
            Consumer<RequestFailedException> onFailure) {
        if (local != null && local.brokerId() == brokerId) {
            local.send(api, request, timeoutMs, onResponse, onFailure);
            return;
        }
        BiConsumer<ErrorCode, String> fail =
                (error, reason) -> onFailure.accept(new RequestFailedException(error, reason));
        BrokerRegistration broker = image.get().broker(brokerId);
        if (broker == null || broker.fenced()) {
            fail.accept(ErrorCode.BROKER_NOT_AVAILABLE, "broker " + brokerId + " is not available");
            return;
        }
        Endpoint endpoint = broker.endpoint(listener).orElse(null);
        if (endpoint == null) {
            fail.accept(
                    ErrorCode.LISTENER_NOT_FOUND,
                    "broker " + brokerId + " has no listener " + listener);
            return;
        }
        Consumer<PeerOutcome<R>> onDone =
                outcome -> {
                    switch (outcome) {
                        case PeerOutcome.Responded<R>(R response, _) ->
                                onResponse.accept(detach(response));
                        case PeerOutcome.Unsupported<R> _ ->
                                fail.accept(
                                        ErrorCode.UNSUPPORTED_VERSION,
                                        "it does not support " + api);
                        case PeerOutcome.Failed<R>(_, _, String reason) ->
                                fail.accept(ErrorCode.NETWORK_EXCEPTION, reason);
                    }
                };
        channels.to(brokerId, endpoint.address())
                .send(api, RequestBuilder.of(request, isOptional), timeoutMs, onDone);
    }

    /// Copies fetched records, because they are released with the network frame.
    private static <R extends Message> R detach(R response) {
        if (response instanceof FetchResponse fetched) {
            for (var topic : fetched.responses()) {
                for (var partition : topic.partitions()) {
                    if (partition.records() instanceof BufferedRecords(ByteBuf records)) {
                        partition.records(
                                new BufferedRecords(
                                        Unpooled.wrappedBuffer(ByteBufUtil.getBytes(records))));
                    }
                }
            }
        }
        return response;
    }
}

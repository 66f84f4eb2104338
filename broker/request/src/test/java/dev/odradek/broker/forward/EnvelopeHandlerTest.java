package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.request.security.AclsDisabledHandler;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.EnvelopeRequest;
import dev.odradek.wire.message.EnvelopeResponse;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterBrokerResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.junit.jupiter.api.Test;

/// Tests envelopes as Apache Kafka's brokers build them, and parses the responses with Kafka's
/// classes.
class EnvelopeHandlerTest {
    private static final byte[] ADDRESS = {10, 0, 0, 7};
    private static final RequestHeader HEADER =
            new RequestHeader(ApiKeys.UNREGISTER_BROKER, (short) 0, "admin", 77);

    private final TestConnection connection =
            new TestConnection(
                    new SimTasks(new SimClock(), new Random(1)), ListenerRole.CONTROLLER);
    private final RequestDispatcher dispatcher = new RequestDispatcher();
    private final EnvelopeHandler handler = new EnvelopeHandler(dispatcher, _ -> null, () -> 0);
    private final List<RequestContext> contexts = new ArrayList<>();
    private ErrorCode handlerError = ErrorCode.NONE;

    EnvelopeHandlerTest() {
        var fetch =
                new ForwardedHandler<>(
                        Apis.FETCH, Set.of(ListenerRole.CONTROLLER), ControllerChannel.NONE);
        dispatcher.install(List.of(handler, new Unregister(), fetch));
    }

    private final class Unregister
            implements RequestHandler<UnregisterBrokerRequest, UnregisterBrokerResponse> {
        @Override
        public Api<UnregisterBrokerRequest, UnregisterBrokerResponse> api() {
            return Apis.UNREGISTER_BROKER;
        }

        @Override
        public Set<ListenerRole> listeners() {
            return Set.of(ListenerRole.CONTROLLER);
        }

        @Override
        public boolean isForwardable() {
            return true;
        }

        @Override
        public void handle(
                RequestContext context,
                UnregisterBrokerRequest request,
                Responder<UnregisterBrokerResponse> reply) {
            contexts.add(context);
            reply.send(
                    new UnregisterBrokerResponse()
                            .errorCode(handlerError.code())
                            .throttleTimeMs(request.brokerId()));
        }
    }

    private static byte[] request() {
        var data = new UnregisterBrokerRequestData().setBrokerId(5);
        return RequestUtils.serialize(HEADER.data(), HEADER.headerVersion(), data, (short) 0)
                .array();
    }

    private static byte[] principal() {
        return new DefaultKafkaPrincipalBuilder(null, null)
                .serialize(new KafkaPrincipal("User", "alice:1"));
    }

    private EnvelopeResponse call(byte[] request, byte[] principal, byte[] address) {
        return connection.call(
                handler,
                0,
                new EnvelopeRequest()
                        .requestData(request)
                        .requestPrincipal(principal)
                        .clientHostAddress(address));
    }

    private ErrorCode error(byte[] request, byte[] principal, byte[] address) {
        var response = call(request, principal, address);
        assertThat(response.responseData()).isNull();
        return ErrorCode.of(response.errorCode());
    }

    @Test
    void handlesEmbeddedRequestAsOriginalClient() {
        var response = call(request(), principal(), ADDRESS);

        var embedded =
                AbstractResponse.parseResponse(ByteBuffer.wrap(response.responseData()), HEADER);
        assertThat(embedded.throttleTimeMs()).isEqualTo(5);
        var context = contexts.getFirst();
        assertThat(context.principal()).isEqualTo(new Principal("User", "alice:1"));
        assertThat(context.clientAddress().getHostAddress()).isEqualTo("10.0.0.7");
        assertThat(context.clientId()).isEqualTo("admin");
        assertThat(context.correlationId()).isEqualTo(77);
        assertThat(ForwardedHandler.controllerContext(context).isForwarded()).isTrue();
    }

    @Test
    void returnsNotControllerInEnvelope() {
        handlerError = ErrorCode.NOT_CONTROLLER;

        assertThat(error(request(), principal(), ADDRESS)).isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    @Test
    void reportsMalformedEnvelope() {
        byte[] truncated = {0, 0, 5, 'U'};
        assertThat(error(request(), truncated, ADDRESS))
                .isEqualTo(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
        assertThat(error(request(), new byte[] {0, 1, 1, 1, 0, 0}, ADDRESS))
                .isEqualTo(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
        assertThat(error(request(), principal(), new byte[3])).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error(new byte[0], principal(), ADDRESS))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(error(bytes("7fff000000000001ffff00"), principal(), ADDRESS))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        // Fetch, and a nested Envelope.
        assertThat(error(bytes("0001001100000001ffff00"), principal(), ADDRESS))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error(bytes("003a000000000001ffff00"), principal(), ADDRESS))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        // UnregisterBroker with an unknown version, and without a body.
        assertThat(error(bytes("0040006300000001ffff00"), principal(), ADDRESS))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(error(bytes("0040000000000001ffff00"), principal(), ADDRESS))
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    private static byte[] bytes(String hex) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex)));
    }

    /// Kafka's flag for AllocateProducerIds is excluded, because its brokers send that request on
    /// their own behalf.
    @Test
    void forwardableApisMatchKafka() {
        List<RequestHandler<?, ?>> handlers = new ArrayList<>(AclsDisabledHandler.all());
        handlers.addAll(
                ControllerHandlers.of(handlers, ControllerChannel.NONE, ControllerChannel.NONE));
        for (QuorumApi<?, ?> row : QuorumApi.ALL) {
            assertThat(row.isForClients())
                    .as(row.api().toString())
                    .isEqualTo(ApiKeys.forId(row.api().key().id()).forwardable);
        }
        for (RequestHandler<?, ?> each : handlers) {
            if (each.api().key() != ApiKey.ALLOCATE_PRODUCER_IDS) {
                assertThat(each.isForwardable())
                        .as(each.api().toString())
                        .isEqualTo(ApiKeys.forId(each.api().key().id()).forwardable);
            }
        }
    }
}

package dev.odradek.broker.request.security;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.DescribeDelegationTokenRequest;
import dev.odradek.wire.message.DescribeDelegationTokenRequest.DescribeDelegationTokenOwner;
import dev.odradek.wire.message.DescribeDelegationTokenResponse;
import dev.odradek.wire.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import dev.odradek.wire.metadata.DelegationTokenRecord;
import io.netty.buffer.Unpooled;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests how brokers describe delegation tokens, and which clients' token requests they forward to
/// the controller.
class DelegationTokenHandlersTest {
    private static final Principal ANN = new Principal("User", "ann");
    private static final TokenSecret SECRET = requireNonNull(TokenSecret.of("secret"));
    private static final short NOT_ALLOWED = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final List<Message> forwarded = new ArrayList<>();
    private final ControllerChannel channel =
            new ControllerChannel() {
                @Override
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                    forwarded.add(request);
                    reply.accept(api.errorReply(request, context.apiVersion(), ErrorCode.NONE));
                }
            };

    private static ClusterImage image() {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(token("1", "User:ann", "User:ann", "User:cat"));
        delta.replay(token("2", "User:ben", "User:ann"));
        delta.replay(token("3", "User:ben", "User:ben"));
        return delta.apply(Provenance.NONE);
    }

    private static VersionedRecord token(
            String id, String owner, String requester, String... renewers) {
        return VersionedRecord.of(
                new DelegationTokenRecord()
                        .tokenId(id)
                        .owner(owner)
                        .requester(requester)
                        .renewers(new ArrayList<>(List.of(renewers))),
                0);
    }

    private <Q extends Message, R extends Message> R call(
            Principal principal, RequestHandler<Q, R> handler, int version, Q request) {
        var connection = new TestConnection(tasks, ListenerRole.BROKER);
        connection.state().saslAuthenticated(principal);
        return connection.call(handler, version, request);
    }

    private DescribeDelegationTokenResponse describe(
            Principal principal,
            int version,
            @Nullable TokenSecret secret,
            String @Nullable ... owners) {
        var request = new DescribeDelegationTokenRequest().owners(null);
        if (owners != null) {
            request.owners(new ArrayList<>());
            for (String owner : owners) {
                requireNonNull(request.owners())
                        .add(
                                new DescribeDelegationTokenOwner()
                                        .principalType("User")
                                        .principalName(owner));
            }
        }
        return call(
                principal,
                new DescribeDelegationTokenHandler(
                        DelegationTokenHandlersTest::image, secret, tasks.pool("worker", 1)),
                version,
                request);
    }

    private static List<String> ids(DescribeDelegationTokenResponse response) {
        return response.tokens().stream().map(DescribedDelegationToken::tokenId).toList();
    }

    @Test
    void filtersTokensByOwnerRequesterOrRenewer() {
        assertThat(ids(describe(ANN, 3, SECRET, (String[]) null))).containsExactly("1", "2", "3");
        assertThat(ids(describe(ANN, 3, SECRET, "ann"))).containsExactly("1", "2");
        assertThat(ids(describe(ANN, 3, SECRET, "cat", "dan"))).containsExactly("1");
        assertThat(ids(describe(ANN, 3, SECRET))).isEmpty();

        DescribedDelegationToken second = describe(ANN, 3, SECRET, "ann").tokens().getLast();
        assertThat(second.principalName()).isEqualTo("ben");
        assertThat(second.tokenRequesterPrincipalName()).isEqualTo("ann");
        assertThat(second.hmac()).isEqualTo(SECRET.hmac("2"));
    }

    @Test
    void serializesResponseInEveryVersion() {
        for (short version = 1; version <= 3; version++) {
            var writer = new MessageWriter(Unpooled.buffer());
            describe(ANN, version, SECRET, "ann").write(writer, version);
            assertThat(writer.buffer().isReadable()).isTrue();
        }
    }

    @Test
    void rejectsTokenRequestsFromTokenAuthenticatedClients() {
        var byToken = new Principal("User", "ann", true);
        assertThat(describe(byToken, 3, SECRET, "ann"))
                .returns(NOT_ALLOWED, DescribeDelegationTokenResponse::errorCode)
                .satisfies(response -> assertThat(response.tokens()).isEmpty());
        for (RequestHandler<?, ?> handler : DelegationTokenHandler.all(channel)) {
            assertThat(isRejected(byToken, handler)).as(handler.api().toString()).isTrue();
        }
        assertThat(forwarded).isEmpty();
        assertThat(describe(ANN, 3, null, "ann").errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED.code());
    }

    /// A custom principal builder can name PLAINTEXT clients, and the mapping rules can name TLS
    /// clients.
    @Test
    void principalAloneDoesNotCountAsAuthentication() throws NoSuchAlgorithmException {
        ConnectionState plaintext = new TestConnection(tasks, ListenerRole.BROKER).state();
        plaintext.principal(ANN);
        assertThat(isAllowed(plaintext)).isFalse();
        assertThat(isAllowed(plaintext.onBehalfOf(ANN, plaintext.clientAddress()))).isTrue();

        ConnectionState tls = new TestConnection(tasks, ListenerRole.BROKER).state();
        tls.tls(SSLContext.getDefault().createSSLEngine().getSession());
        assertThat(isAllowed(tls)).as("no certificate").isFalse();
        tls.principal(ANN);
        assertThat(isAllowed(tls)).isTrue();
    }

    private static boolean isAllowed(ConnectionState connection) {
        return DelegationTokenHandler.isAllowed(
                new RequestContext((short) 3, 1, "client", 0, connection));
    }

    private <Q extends Message, R extends Message> boolean isRejected(
            Principal principal, RequestHandler<Q, R> handler) {
        short version = handler.api().lowestVersion();
        Q empty =
                handler.api()
                        .readRequest(
                                new dev.odradek.wire.codec.MessageReader(
                                        Unpooled.wrappedBuffer(new byte[64])),
                                version);
        R response = call(principal, handler, version, empty);
        response.write(new MessageWriter(Unpooled.buffer()), version);
        return response.hasErrorCode(NOT_ALLOWED);
    }

    @Test
    void forwardsOtherTokenRequestsToController() {
        @SuppressWarnings("unchecked") // the first handler serves CreateDelegationToken
        var handler =
                (RequestHandler<CreateDelegationTokenRequest, CreateDelegationTokenResponse>)
                        DelegationTokenHandler.all(channel).getFirst();

        assertThat(call(ANN, handler, 3, new CreateDelegationTokenRequest()).errorCode()).isZero();

        assertThat(forwarded).hasSize(1);
    }
}

package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EngineSelectorTest {
    private static final long TIMEOUT_MS = 30_000;

    private final List<@Nullable ClientHello> selections = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final SSLContext context = SSLContext.getDefault();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    EngineSelectorTest() throws Exception {
        channel.freezeTime();
        channel.pipeline()
                .addLast(new EngineSelector(this::select, Clock.system(), TIMEOUT_MS))
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void userEventTriggered(ChannelHandlerContext c, Object event) {
                                if (event instanceof SslHandshakeCompletionEvent end) {
                                    failures.add(end.cause());
                                }
                            }
                        });
    }

    /// Returns a handler that never runs its delegated tasks, so the handshake pauses after the
    /// ClientHello.
    private SslHandler select(@Nullable ClientHello hello) {
        selections.add(hello);
        SSLEngine server = context.createSSLEngine();
        server.setUseClientMode(false);
        return new SslHandler(server, _ -> {});
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private byte[] hello() throws Exception {
        SSLEngine client = context.createSSLEngine();
        client.setUseClientMode(true);
        var parameters =
                new SSLParameters(
                        new String[] {"TLS_AES_256_GCM_SHA384"}, new String[] {"TLSv1.3"});
        parameters.setNamedGroups(new String[] {"secp384r1", "x25519"});
        parameters.setSignatureSchemes(new String[] {"ed25519"});
        client.setSSLParameters(parameters);
        var record = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), record);
        return Arrays.copyOf(record.array(), record.position());
    }

    @Test
    void selectsOnceTheLastByteHasArrived() throws Exception {
        for (byte each : hello()) {
            assertThat(selections).isEmpty();
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {each}));
        }

        assertThat(selections)
                .containsExactly(
                        new ClientHello(
                                List.of(0x0304),
                                List.of(0x1302),
                                List.of(24, 29),
                                List.of(0x0807),
                                List.of(0x0807)));
        assertThat(channel.pipeline().first()).isInstanceOf(SslHandler.class);
    }

    @Test
    void leavesAFragmentedHelloToTheEngine() throws Exception {
        var firstRecord = Unpooled.wrappedBuffer(hello(), 0, 55).setShort(3, 50);

        channel.writeInbound(firstRecord);

        assertThat(selections).singleElement().isNull();
        assertThat(failures).isEmpty();
    }

    @Test
    void parsesOrDeclinesEveryCorruptedHello() throws Exception {
        byte[] hello = hello();
        int declined = 0;
        for (int i = 0; i < hello.length; i++) {
            byte[] corrupted = hello.clone();
            corrupted[i] = (byte) ~corrupted[i];
            declined += ClientHello.parse(Unpooled.wrappedBuffer(corrupted)) == null ? 1 : 0;
        }
        assertThat(declined).isBetween(1, hello.length - 1);
    }

    @Test
    void closesAConnectionWithoutAHello() throws Exception {
        channel.writeInbound(Unpooled.wrappedBuffer(hello(), 0, 20));

        channel.advanceTimeBy(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();

        assertThat(channel.isOpen()).isFalse();
        assertThat(failures).first().isInstanceOf(SslHandshakeTimeoutException.class);
        assertThat(selections).isEmpty();
    }
}

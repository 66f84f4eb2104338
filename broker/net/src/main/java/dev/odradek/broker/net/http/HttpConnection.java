package dev.odradek.broker.net.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests of one HTTP connection, one at a time.
///
/// Event loop: the connection's.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.net.HttpConnection");

    /// For the first request, from the connection to its last byte.
    private static final long FIRST_MS_MAX = 10_000;

    /// For each next one, with the pause before it: Prometheus keeps a connection from one scrape
    /// to the next.
    private static final long NEXT_MS_MAX = 130_000;

    /// For the body of a request, after its head.
    private static final long BODY_MS_MAX = 15_000;

    /// So long the rest of a refused request is read: an end while it comes would take away the
    /// answer.
    private static final long REST_MS_MAX = 1_000;

    private static final int PARAMETERS_MAX = 16;

    private final HttpPages pages;
    private final HttpBodies bodies;
    private final HttpConnections connections;
    private final InetSocketAddress peer;
    private @Nullable SSLSession tls;
    private @Nullable Future<?> deadline;
    private boolean isRefused;

    /// The request whose body is being read; null between requests.
    private @Nullable Arriving arriving;

    private record Arriving(HttpPages.Request head, HttpReply reply, HttpBodies.Body body) {}

    HttpConnection(
            HttpPages pages,
            HttpBodies bodies,
            HttpConnections connections,
            InetSocketAddress peer) {
        this.pages = pages;
        this.bodies = bodies;
        this.connections = connections;
        this.peer = peer;
    }

    /// Called when the TLS handshake has completed, before the first request.
    void encrypted(SSLSession session) {
        tls = session;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        await(context, FIRST_MS_MAX);
    }

    private void await(ChannelHandlerContext context, long msMax) {
        connections.markWaiting(context.channel());
        stopWaiting();
        deadline = context.executor().schedule(() -> close(context), msMax, TimeUnit.MILLISECONDS);
        context.channel().config().setAutoRead(true);
    }

    private void stopWaiting() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (isRefused) {
            return;
        }
        if (message instanceof HttpRequest request) {
            begin(context, request);
        } else if (message instanceof HttpContent content && arriving != null) {
            gather(context, arriving, content);
        }
        // Else it is the end of the request before, which had nothing but its head.
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        context.channel().config().setAutoRead(false);
        stopWaiting();
        var reply = new HttpReply(context.channel(), request, () -> await(context, NEXT_MS_MAX));
        if (request.decoderResult().isFailure()) {
            refuse(context, reply, 400, "This is no HTTP request that is understood here");
            return;
        }
        boolean isPost = request.method().equals(HttpMethod.POST);
        boolean isChunked = HttpUtil.isTransferEncodingChunked(request);
        long sizeBytes = sizeBytes(request);
        if (!isPost && (isChunked || sizeBytes != 0)) {
            refuse(context, reply, 413, "A request has no body here");
            return;
        }
        if (!isPost
                && !request.method().equals(HttpMethod.GET)
                && !request.method().equals(HttpMethod.HEAD)) {
            reply.text(405, "Only GET and HEAD are answered, and POST by the console");
            return;
        }
        HttpPages.Request asked = read(request, isPost);
        if (asked == null) {
            refuse(context, reply, 400, "The URL contains an invalid percent-encoding");
        } else if (isPost) {
            post(context, request, asked, reply, isChunked ? -1 : sizeBytes);
        } else {
            connections.markBusy(context.channel());
            pages.answer(asked, reply);
        }
    }

    /// -1 for what is no number.
    private static long sizeBytes(HttpRequest request) {
        try {
            return HttpUtil.getContentLength(request, 0L);
        } catch (NumberFormatException _) {
            return -1;
        }
    }

    /// Null when the address cannot be decoded.
    private HttpPages.@Nullable Request read(HttpRequest request, boolean isPost) {
        try {
            var target =
                    new QueryStringDecoder(
                            request.uri(), StandardCharsets.UTF_8, true, PARAMETERS_MAX);
            return new HttpPages.Request(
                    isPost,
                    target.path(),
                    target.parameters(),
                    headers(request.headers()),
                    new HttpPages.Transport(
                            peer, tls, request.protocolVersion().equals(HttpVersion.HTTP_1_0)),
                    HttpBodies.NONE);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static Map<String, String> headers(HttpHeaders sent) {
        var headers = new HashMap<String, String>();
        sent.forEach(header ->
                headers.merge(
                        header.getKey().toLowerCase(Locale.ROOT),
                        header.getValue(),
                        (first, next) -> first + ", " + next));
        return headers;
    }

    /// @param sizeBytes negative when the client does not say
    private void post(
            ChannelHandlerContext context,
            HttpRequest request,
            HttpPages.Request head,
            HttpReply reply,
            long sizeBytes) {
        int bytesMax = pages.bodyBytesMax(head);
        if (bytesMax == HttpPages.NO_POST) {
            refuse(context, reply, 405, "Nothing can be posted here");
        } else if (sizeBytes < 0) {
            refuse(context, reply, 411, "A body needs its length before it (Content-Length)");
        } else if (sizeBytes > bytesMax) {
            refuse(context, reply, 413, "A body has at most " + bytesMax + " bytes here");
        } else {
            HttpBodies.Body body = bodies.begin((int) sizeBytes);
            if (body == null) {
                refuse(context, reply, 503, "Too much is being sent to this node; try again");
                return;
            }
            arriving = new Arriving(head, reply, body);
            if (HttpUtil.is100ContinueExpected(request)) {
                var _ =
                        context.writeAndFlush(
                                new DefaultFullHttpResponse(
                                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
            await(context, BODY_MS_MAX);
        }
    }

    private void gather(ChannelHandlerContext context, Arriving request, HttpContent content) {
        request.body().add(content.content());
        if (content instanceof LastHttpContent) {
            context.channel().config().setAutoRead(false);
            stopWaiting();
            arriving = null;
            connections.markBusy(context.channel());
            pages.answer(request.head().with(request.body().end()), request.reply());
        }
    }

    private void refuse(ChannelHandlerContext context, HttpReply reply, int status, String line) {
        isRefused = true;
        reply.last(
                status,
                line,
                () -> {
                    var _ = ((DuplexChannel) context.channel()).shutdownOutput();
                    await(context, REST_MS_MAX);
                });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopWaiting();
        if (arriving != null) {
            var _ = arriving.body().end();
            arriving = null;
        }
    }

    /// The client is gone, or has sent what nobody can read.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("HTTP connection of {}: {}", context.channel().remoteAddress(), cause.toString());
        close(context);
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }
}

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

/// Handles the requests of one HTTP connection, one at a time.
///
/// Threads: the connection's event loop.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.net.HttpConnection");

    /// The timeout for the first request, from connection setup to its last byte.
    private static final long FIRST_MS_MAX = 10_000;

    /// The timeout for each later request, including the idle time before it. Prometheus keeps its
    /// connection open between scrapes.
    private static final long NEXT_MS_MAX = 130_000;

    /// The timeout for a request body, after the headers.
    private static final long BODY_MS_MAX = 15_000;

    /// How long the rest of a rejected request is drained. Closing while data is still arriving
    /// would reset the connection and lose the response.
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
        // Otherwise the message is the end marker of the previous request, which had no body.
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        context.channel().config().setAutoRead(false);
        stopWaiting();
        var reply = new HttpReply(context.channel(), request, () -> await(context, NEXT_MS_MAX));
        if (request.decoderResult().isFailure()) {
            refuse(context, reply, 400, "Invalid HTTP request");
            return;
        }
        boolean isPost = request.method().equals(HttpMethod.POST);
        boolean isChunked = HttpUtil.isTransferEncodingChunked(request);
        long sizeBytes = sizeBytes(request);
        if (!isPost && (isChunked || sizeBytes != 0)) {
            refuse(context, reply, 413, "A request body is only allowed with POST");
            return;
        }
        if (!isPost
                && !request.method().equals(HttpMethod.GET)
                && !request.method().equals(HttpMethod.HEAD)) {
            reply.text(405, "Only GET and HEAD are supported, and POST for the console");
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

    /// Returns the Content-Length, or -1 if it is not a number.
    private static long sizeBytes(HttpRequest request) {
        try {
            return HttpUtil.getContentLength(request, 0L);
        } catch (NumberFormatException _) {
            return -1;
        }
    }

    /// Returns null if the URL cannot be decoded.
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

    /// @param sizeBytes the size of the body; negative if the client did not declare it
    private void post(
            ChannelHandlerContext context,
            HttpRequest request,
            HttpPages.Request head,
            HttpReply reply,
            long sizeBytes) {
        int bytesMax = pages.bodyBytesMax(head);
        if (bytesMax == HttpPages.NO_POST) {
            refuse(context, reply, 405, "POST is not supported for this path");
        } else if (sizeBytes < 0) {
            refuse(context, reply, 411, "A Content-Length header is required");
        } else if (sizeBytes > bytesMax) {
            refuse(context, reply, 413, "The request body must not exceed " + bytesMax + " bytes");
        } else {
            HttpBodies.Body body = bodies.begin((int) sizeBytes);
            if (body == null) {
                refuse(context, reply, 503, "This node is receiving too much request data; try again");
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

    /// Closes the connection after the client has disconnected or sent unparsable data.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("HTTP connection from {} failed: {}", context.channel().remoteAddress(), cause.toString());
        close(context);
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }
}

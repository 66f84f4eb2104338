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
/// Not thread-safe: used only on the connection's event loop.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /// The timeout for the first request, from connection setup to its last byte.
    private static final long FIRST_REQUEST_TIMEOUT_MS = 10_000;

    /// The timeout for each later request, including the idle time before it. Prometheus keeps its
    /// connection open between scrapes.
    private static final long NEXT_REQUEST_TIMEOUT_MS = 130_000;

    /// The timeout for a request body, after the headers.
    private static final long BODY_TIMEOUT_MS = 15_000;

    /// How long the rest of a rejected request is read and discarded before the connection is
    /// closed. Closing while data is still arriving would reset the connection, and the client
    /// would lose the error response.
    private static final long DRAIN_TIMEOUT_MS = 1_000;

    private static final int MAX_PARAMETERS = 16;
    private static final String BUSY = "This node is receiving too much request data; try again";

    private final HttpPages pages;
    private final HttpRequestBodies bodies;
    private final HttpHeadMemory.Meter meter;
    private final HttpConnections connections;
    private final InetSocketAddress peer;
    private @Nullable SSLSession tls;
    private @Nullable Future<?> deadline;
    private boolean isRejected;

    /// The request whose body is being read; null between requests.
    private @Nullable PendingRequest pending;

    private record PendingRequest(
            HttpPages.Request head, HttpResponder responder, HttpRequestBodies.Body body) {}

    HttpConnection(
            HttpPages pages,
            HttpRequestBodies bodies,
            HttpHeadMemory.Meter meter,
            HttpConnections connections,
            InetSocketAddress peer) {
        this.pages = pages;
        this.bodies = bodies;
        this.meter = meter;
        this.connections = connections;
        this.peer = peer;
    }

    /// Called when the TLS handshake has completed, before the first request.
    void encrypted(SSLSession session) {
        tls = session;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        await(context, FIRST_REQUEST_TIMEOUT_MS);
    }

    private void await(ChannelHandlerContext context, long timeoutMs) {
        connections.markWaiting(context.channel());
        stopWaiting();
        deadline =
                context.executor().schedule(() -> close(context), timeoutMs, TimeUnit.MILLISECONDS);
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
        if (message instanceof HttpContent content) {
            meter.onBody(content.content());
        }
        if (isRejected) {
            return;
        }
        if (message instanceof HttpRequest request) {
            begin(context, request);
        } else if (message instanceof HttpContent content && pending != null) {
            appendBody(context, pending, content);
        }
        // Otherwise the message is the end marker of the previous request, which had no body.
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        context.channel().config().setAutoRead(false);
        stopWaiting();
        var responder =
                new HttpResponder(
                        pages,
                        context.channel(),
                        request,
                        connections.unsentBytes(),
                        () -> {
                            meter.onResponded();
                            await(context, NEXT_REQUEST_TIMEOUT_MS);
                        });
        if (request.decoderResult().isFailure()) {
            reject(context, responder, 400, "Invalid HTTP request");
            return;
        }
        boolean isPost = request.method().equals(HttpMethod.POST);
        boolean isChunked = HttpUtil.isTransferEncodingChunked(request);
        long sizeBytes = sizeBytes(request);
        boolean hasBody = isPost || isChunked || sizeBytes != 0;
        String method = request.method().equals(HttpMethod.HEAD) ? "GET" : request.method().name();
        if (!pages.isApi() && hasBody && !isPost) {
            reject(context, responder, 413, "A request body is only allowed with POST");
            return;
        }
        if (!pages.isApi() && !isPost && !method.equals("GET")) {
            responder.text(405, "Only GET and HEAD are supported, and POST for the console");
            return;
        }
        HttpPages.Request parsed = read(request, method);
        if (parsed == null) {
            reject(context, responder, 400, "The URL contains an invalid percent-encoding");
        } else if (hasBody) {
            beginBody(context, request, parsed, responder, isChunked ? -1 : sizeBytes);
        } else {
            connections.markBusy(context.channel());
            pages.handle(parsed, responder);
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
    private HttpPages.@Nullable Request read(HttpRequest request, String method) {
        try {
            var target =
                    new QueryStringDecoder(
                            request.uri(), StandardCharsets.UTF_8, true, MAX_PARAMETERS);
            return new HttpPages.Request(
                    method,
                    pages.isApi() ? target.rawPath() : target.path(),
                    target.parameters(),
                    headers(request.headers()),
                    new HttpPages.Transport(
                            peer, tls, request.protocolVersion().equals(HttpVersion.HTTP_1_0)),
                    HttpRequestBodies.NONE);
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
    private void beginBody(
            ChannelHandlerContext context,
            HttpRequest request,
            HttpPages.Request head,
            HttpResponder responder,
            long sizeBytes) {
        int bytesMax = pages.bodyBytesMax(head);
        if (bytesMax == HttpPages.NO_POST) {
            reject(context, responder, 405, "POST is not supported for this path");
        } else if (sizeBytes < 0 && !pages.isApi()) {
            reject(context, responder, 411, "A Content-Length header is required");
        } else if (sizeBytes > bytesMax) {
            rejectTooLarge(context, responder, bytesMax);
        } else {
            HttpRequestBodies.Body body =
                    pages.isApi() ? bodies.beginGrowing(bytesMax) : bodies.begin((int) sizeBytes);
            if (body == null) {
                reject(context, responder, 503, BUSY);
                return;
            }
            pending = new PendingRequest(head, responder, body);
            if (HttpUtil.is100ContinueExpected(request)) {
                var _ =
                        context.writeAndFlush(
                                new DefaultFullHttpResponse(
                                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
            await(context, BODY_TIMEOUT_MS);
        }
    }

    private void appendBody(
            ChannelHandlerContext context, PendingRequest request, HttpContent content) {
        HttpRequestBodies.Body body = request.body();
        if (content.decoderResult().isFailure()) {
            reject(context, request.responder(), 400, "Invalid HTTP request body");
        } else if (!body.fits(content.content())) {
            rejectTooLarge(context, request.responder(), body.bytesMax());
        } else if (!body.add(content.content())) {
            reject(context, request.responder(), 503, BUSY);
        } else if (content instanceof LastHttpContent) {
            context.channel().config().setAutoRead(false);
            stopWaiting();
            pending = null;
            connections.markBusy(context.channel());
            pages.handle(request.head().with(body.end()), request.responder());
        }
    }

    private void rejectTooLarge(
            ChannelHandlerContext context, HttpResponder responder, int bytesMax) {
        reject(context, responder, 413, "The request body must not exceed " + bytesMax + " bytes");
    }

    private void reject(
            ChannelHandlerContext context, HttpResponder responder, int status, String line) {
        isRejected = true;
        discardBody();
        responder.last(
                status,
                pages.errorBody(status, line),
                () -> {
                    var _ = ((DuplexChannel) context.channel()).shutdownOutput();
                    await(context, DRAIN_TIMEOUT_MS);
                });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopWaiting();
        discardBody();
    }

    private void discardBody() {
        if (pending != null) {
            var _ = pending.body().end();
            pending = null;
        }
    }

    /// Closes the connection after the client has disconnected or sent unparsable data.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug(
                "HTTP connection from {} failed: {}",
                context.channel().remoteAddress(),
                cause.toString());
        close(context);
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }
}

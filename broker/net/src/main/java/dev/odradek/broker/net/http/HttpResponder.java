package dev.odradek.broker.net.http;

import dev.odradek.broker.net.frame.DirectMemory;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the response to one HTTP request. May be called on any thread.
final class HttpResponder implements HttpPages.Responder {
    private static final Logger log = LoggerFactory.getLogger(HttpResponder.class);

    /// The time that a client has to read a short response, or the end of a long one.
    private static final long SEND_TIMEOUT_MS = 15_000;

    /// The time that a client has to read a streamed response. It is limited because the writing
    /// thread serves no other client meanwhile.
    private static final long STREAM_TIMEOUT_MS = 60_000;

    /// Smaller responses are not worth compressing.
    private static final int MIN_COMPRESSED_BYTES = 1024;

    private static final int NOT_MODIFIED = 304;

    /// Larger responses count toward [#unsentBytes].
    private static final int SMALL_BYTES_MAX = 16 * 1024;

    /// The direct memory that the clients of a port hold by not reading their responses.
    private final AtomicLong unsentBytes;

    private final HttpPages pages;
    private final Channel channel;
    private final Runnable onResponded;
    private final boolean isHead;
    private final boolean isRead;
    private final boolean acceptsGzip;
    private final boolean isChunked;
    private boolean keepsAlive;

    /// @param onResponded called on the event loop when the next request may be read
    HttpResponder(
            HttpPages pages,
            Channel channel,
            HttpRequest request,
            AtomicLong unsentBytes,
            Runnable onResponded) {
        this.unsentBytes = unsentBytes;
        this.pages = pages;
        this.channel = channel;
        this.onResponded = onResponded;
        isHead = request.method().equals(HttpMethod.HEAD);
        isRead = isHead || request.method().equals(HttpMethod.GET);
        isChunked = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
        keepsAlive = isChunked && HttpUtil.isKeepAlive(request);
        acceptsGzip =
                !isLocal(channel)
                        && acceptsGzip(request.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING));
    }

    static boolean acceptsGzip(List<String> accepted) {
        return accepted.stream()
                .flatMap(line -> List.of(line.split(",")).stream())
                .map(each -> each.replace(" ", "").toLowerCase(Locale.ROOT))
                .anyMatch(each ->
                        each.equals("gzip")
                                || (each.startsWith("gzip;q=")
                                        && !each.matches("gzip;q=0(\\.0*)?")));
    }

    /// Whether the client is on the same host. Its responses are not compressed, because
    /// compressing takes longer than sending the bytes locally.
    private static boolean isLocal(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress client
                && channel.localAddress() instanceof InetSocketAddress own
                && client.getAddress().equals(own.getAddress());
    }

    /// Sends the last response on the connection. Used when a request is rejected before it was
    /// fully read, so that the start of the next request cannot be found.
    ///
    /// @param onSent called on the event loop; must close the connection
    void last(int status, HttpPages.ErrorBody error, Runnable onSent) {
        keepsAlive = false;
        sendEnd(full(status, error)).addListener(_ -> onSent.run());
    }

    /// Sends the last part of the response, and closes the connection if the client does not read
    /// it in time.
    private ChannelFuture sendEnd(Object last) {
        ChannelFuture sent = channel.writeAndFlush(last);
        Future<?> limit = closeAfter(SEND_TIMEOUT_MS);
        return sent.addListener(_ -> limit.cancel(false));
    }

    private Future<?> closeAfter(long ms) {
        Runnable end =
                () -> {
                    var _ = channel.close();
                };
        return channel.eventLoop().schedule(end, ms, TimeUnit.MILLISECONDS);
    }

    @Override
    public void text(int status, String line) {
        send(full(status, line));
    }

    @Override
    public void requireAuthentication(String line) {
        var response = full(401, line);
        response.headers()
                .set(
                        HttpHeaderNames.WWW_AUTHENTICATE,
                        "Basic realm=\"odradek\", charset=\"UTF-8\"");
        send(response);
    }

    @Override
    public void send(int status, Map<String, String> headers, byte[] content) {
        boolean isCompressed = acceptsGzip && content.length >= MIN_COMPRESSED_BYTES;
        var response = full(status, isCompressed ? compressed(content) : content);
        headers.forEach((name, value) -> response.headers().set(name, value));
        if (isCompressed) {
            response.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        int sizeBytes = response.content().readableBytes();
        if (sizeBytes <= SMALL_BYTES_MAX) {
            send(response);
        } else if (unsentBytes.getAndAdd(sizeBytes) < DirectMemory.responseBytes()) {
            continueAfter(sendEnd(response).addListener(_ -> unsentBytes.addAndGet(-sizeBytes)));
        } else {
            unsentBytes.addAndGet(-sizeBytes);
            String outcome =
                    isRead
                            ? "try again"
                            : "this request was processed with status %d, but its response is dropped"
                                    .formatted(status);
            send(
                    full(
                            503,
                            pages.errorBody(
                                    503,
                                    "Too many large responses have not been read yet; "
                                            + outcome)));
        }
    }

    private static byte[] compressed(byte[] content) {
        var compressed = new ByteArrayOutputStream(content.length / 4);
        try (var gzip = new FastGzipOutputStream(compressed)) {
            gzip.write(content);
            gzip.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    private DefaultFullHttpResponse full(int status, String line) {
        return full(status, HttpPages.ErrorBody.plain(line));
    }

    private DefaultFullHttpResponse full(int status, HttpPages.ErrorBody error) {
        var response = full(status, error.text().getBytes(StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, error.contentType());
        return response;
    }

    private DefaultFullHttpResponse full(int status, byte[] content) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(status),
                        isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(content));
        if (status != NOT_MODIFIED) {
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.length);
        }
        addCommonHeaders(response);
        return response;
    }

    private void addCommonHeaders(HttpResponse response) {
        response.headers()
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("X-Content-Type-Options", "nosniff");
        if (!keepsAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
    }

    private void send(Object last) {
        continueAfter(sendEnd(last));
    }

    private void continueAfter(ChannelFuture sent) {
        if (keepsAlive) {
            sent.addListener(done -> {
                if (done.isSuccess()) {
                    onResponded.run();
                }
            });
        } else {
            sent.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void stream(String contentType, HttpPages.Body body) {
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        addCommonHeaders(response);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
        HttpUtil.setTransferEncodingChunked(response, isChunked);
        response.headers().set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
        if (acceptsGzip) {
            response.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        var _ = channel.write(response);
        if (!isHead) {
            Future<?> limit = closeAfter(STREAM_TIMEOUT_MS);
            try (var out = new HttpResponseOutputStream(channel)) {
                if (acceptsGzip) {
                    var buffered =
                            new BufferedOutputStream(out, HttpResponseOutputStream.CHUNK_BYTES);
                    try (var compressed = new FastGzipOutputStream(buffered)) {
                        body.writeTo(compressed);
                        compressed.finish();
                    }
                    buffered.flush();
                } else {
                    body.writeTo(out);
                }
            } catch (IOException | UncheckedIOException e) {
                log.debug(
                        "Failed to send the HTTP response to {}: {}",
                        channel.remoteAddress(),
                        e.toString());
                var _ = channel.close();
                return;
            } catch (RuntimeException | Error e) {
                // Close the connection so that the client does not mistake a truncated response for
                // a complete one.
                var _ = channel.close();
                throw e;
            } finally {
                limit.cancel(false);
            }
        }
        send(LastHttpContent.EMPTY_LAST_CONTENT);
    }
}

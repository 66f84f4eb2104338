package dev.odradek.broker.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.net.TestNode;
import dev.odradek.broker.net.frame.DirectMemory;
import dev.odradek.broker.net.http.HttpPages.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpListenerTest {
    private static final int LONG_BYTES = 8 * 1024 * 1024;
    private static final int BODY_BYTES_MAX = 1024 * 1024;

    private final List<Throwable> failures = new ArrayList<>();
    private final WorkerPool workers =
            new ThreadTasks(Clock.system(), (_, failure) -> failures.add(failure)).pool("http", 2);
    private final CountDownLatch streamAborted = new CountDownLatch(1);
    private final Semaphore pendingRequests = new Semaphore(0);
    private final TestNode node = new TestNode();
    private int port;

    @BeforeEach
    void open() throws IOException {
        port =
                node.server.serveHttp(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        null,
                        new HttpPages() {
                            @Override
                            public int bodyBytesMax(Request head) {
                                return head.path().equals("/post") ? BODY_BYTES_MAX : NO_POST;
                            }

                            @Override
                            public void handle(Request request, Responder reply) {
                                HttpListenerTest.this.handle(request, reply);
                            }
                        });
    }

    /// Also checks that every buffer was released.
    @AfterEach
    void close() throws IOException {
        workers.close();
        node.close();
    }

    private void handle(HttpPages.Request request, HttpPages.Responder reply) {
        switch (request.path()) {
            case "/long" ->
                    workers.execute(() -> {
                        reply.stream(
                                "text/plain",
                                out -> {
                                    byte[] piece = new byte[HttpResponseOutputStream.CHUNK_BYTES];
                                    try {
                                        for (int sent = 0;
                                                sent < LONG_BYTES;
                                                sent += piece.length) {
                                            out.write(piece);
                                        }
                                    } catch (IOException e) {
                                        streamAborted.countDown();
                                        throw e;
                                    }
                                });
                    });
            case "/broken" ->
                    workers.execute(() ->
                            reply.stream(
                                    "text/plain",
                                    out -> {
                                        out.write(new byte[10]);
                                        throw new IllegalStateException("a bug");
                                    }));
            case "/large" -> reply.send(200, Map.of(), new byte[LONG_BYTES]);
            case "/never" -> pendingRequests.release();
            case "/post" -> reply.send(200, Map.of("X-Y", "z"), request.body());
            default -> reply.text(200, request.path() + " " + request.query());
        }
    }

    private Socket connect() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        return socket;
    }

    /// Sends a request and reads until the connection is closed.
    private String exchange(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void rejectsLargeResponsesWhileTooManyAreUnread() throws IOException {
        var unread = new ArrayList<Socket>();
        try {
            while ((long) unread.size() * LONG_BYTES < DirectMemory.responseBytes()) {
                unread.add(connect());
                unread.getLast()
                        .getOutputStream()
                        .write("GET /large HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
                assertThat(unread.getLast().getInputStream().read()).isEqualTo('H');
            }
            assertThat(exchange("GET /large HTTP/1.0\r\n\r\n").substring(0, 12)).endsWith("503");
            assertThat(isServed()).isTrue();

            unread.getLast().getInputStream().readAllBytes();
            assertThat(exchange("GET /large HTTP/1.0\r\n\r\n").substring(0, 12)).endsWith("200");
        } finally {
            for (Socket each : unread) {
                each.close();
            }
        }
    }

    @Test
    void respondsToPipelinedRequestsInOrder() throws IOException {
        String responses =
                exchange(
                        "GET /long HTTP/1.1\r\nHost: a\r\n\r\n"
                                + "GET /a?x=1&x=%C3%BC HTTP/1.1\r\nHost: a\r\n\r\n"
                                + "HEAD /b HTTP/1.1\r\nHost: a\r\n\r\n"
                                + "GET /c HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");

        assertThat(responses.chars().filter(c -> c == 0).count()).isEqualTo(LONG_BYTES);
        assertThat(responses.substring(responses.lastIndexOf('\0')))
                .containsSubsequence("\r\n0\r\n\r\nHTTP/1.1 200 OK", "/a {x=[1, ü]}\n")
                .containsSubsequence("content-length: 6", "\r\n\r\nHTTP/1.1 200 OK", "/c {}\n")
                .doesNotContain("/b {}");
    }

    @ParameterizedTest
    @CsvSource({
        "POST / HTTP/1.1, 405",
        "GET /%zz HTTP/1.1, 400",
        "GET HTTP/1.1, 400",
        "nonsense, 400",
    })
    void rejectsInvalidRequestLine(String line, int status) throws IOException {
        assertThat(exchange(line + "\r\nHost: a\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /", "GET / HTTP/1.1\r\nX: "})
    void rejectsOversizedRequestHead(String prefix) throws IOException {
        assertThat(exchange(prefix + "x".repeat(33_000) + "\r\n\r\n")).startsWith("HTTP/1.1 4");
    }

    @Test
    void acceptsRequestInSeveralFragments() throws IOException {
        assertThat(
                        exchange(
                                "GET / HTTP/1.1\r\nConnection: close\r\nX: "
                                        + "x".repeat(30_000)
                                        + "\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void rejectsBodyInGetRequest() throws IOException {
        assertThat(
                        exchange(
                                "GET / HTTP/1.1\r\nHost: a\r\nContent-Length: 100000\r\n\r\n"
                                        + "x".repeat(2_000)))
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void readsPostBody() throws IOException {
        String body = "x".repeat(100_000);
        String responses =
                exchange(
                        "POST /post HTTP/1.1\r\nHost: a\r\nContent-Length: 100000\r\n\r\n"
                                + body
                                + "POST /post HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n"
                                + "GET /c HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(responses)
                .containsSubsequence("200 OK", "X-Y: z", body, "200 OK", "200 OK", "/c {}\n");
    }

    @Test
    void sendsContinueWhenExpected() throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write(
                            ("POST /post HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\n"
                                            + "Connection: close\r\nContent-Length: 4\r\n\r\n")
                                    .getBytes(StandardCharsets.ISO_8859_1));
            byte[] interim = socket.getInputStream().readNBytes("HTTP/1.1 100 Continue".length());
            assertThat(new String(interim, StandardCharsets.ISO_8859_1)).contains("100 Continue");
            socket.getOutputStream().write("body".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("200 OK")
                    .endsWith("body");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POST /post, Content-Length: 1048577, 413",
        "POST /post, Content-Length: x, 4",
        "POST /post, Transfer-Encoding: chunked, 411",
        "POST /else, Content-Length: 5, 405",
        "PUT /post, Content-Length: 5, 413",
        "DELETE /post, X: y, 405",
    })
    void rejectsOversizedOrUnsupportedBody(String line, String header, String status)
            throws IOException {
        assertThat(
                        exchange(
                                line
                                        + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
                                        + header
                                        + "\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void limitsTotalSizeOfRequestBodies() throws IOException {
        List<Socket> open = new ArrayList<>();
        String head =
                "POST /post HTTP/1.1\r\nHost: a\r\nContent-Length: " + BODY_BYTES_MAX + "\r\n\r\n";
        try {
            for (int i = 0; i < HttpRequestBodies.MAX_TOTAL_BYTES / BODY_BYTES_MAX; i++) {
                Socket socket = connect();
                open.add(socket);
                socket.getOutputStream().write((head + "x").getBytes(StandardCharsets.ISO_8859_1));
            }
            TestNode.await(
                    "the body memory is exhausted", () -> respondsWith(head, "HTTP/1.1 503"));
        } finally {
            for (Socket each : open) {
                each.close();
            }
        }
        TestNode.await(
                "the body memory is available again",
                () -> respondsWith(head + "x".repeat(BODY_BYTES_MAX), "HTTP/1.1 200"));
    }

    private boolean respondsWith(String request, String prefix) {
        try (Socket socket = connect()) {
            socket.setSoTimeout(500);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            byte[] response = socket.getInputStream().readNBytes(prefix.length());
            return new String(response, StandardCharsets.ISO_8859_1).equals(prefix);
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void failedStreamingResponseOmitsLastChunk() throws IOException {
        assertThat(exchange("GET /broken HTTP/1.1\r\nHost: a\r\n\r\n")).doesNotContain("\r\n0\r\n");
        TestNode.await("the exception is reported", () -> !failures.isEmpty());
    }

    @Test
    void disconnectUnblocksStreamingWriter() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("GET /long HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(socket.getInputStream().read()).isEqualTo('H');
        }
        assertThat(streamAborted.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "GET / HT",
                "GET / HTTP/1.1\r\n\r\n",
                "POST /post HTTP/1.1\r\nContent-Length: 9\r\n\r\nx",
                "GET /never HTTP/1.1\r\n\r\n"
            })
    void evictsOldestConnectionAtLimit(String sent) throws Exception {
        List<Socket> open = new ArrayList<>();
        try {
            for (int i = 0; i < HttpConnections.MAX_CONNECTIONS; i++) {
                Socket socket = connect();
                open.add(socket);
                socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
                if (sent.contains("/never")) {
                    assertThat(pendingRequests.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
                } else if (sent.endsWith("\r\n\r\n")) {
                    assertThat(socket.getInputStream().read()).isEqualTo('H');
                }
            }
            // A connection that has not sent its request yet is not evicted by the next one.
            try (Socket fresh = connect()) {
                assertThat(isServed()).isTrue();
                fresh.getOutputStream()
                        .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
                assertThat(fresh.getInputStream().read()).isEqualTo('H');
            }
            assertThat(isClosedByNode(open.getFirst())).isTrue();
        } finally {
            for (Socket each : open) {
                each.close();
            }
        }
    }

    private static boolean isClosedByNode(Socket socket) throws IOException {
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (SocketException _) {
            return true; // The connection was reset.
        }
    }

    @Test
    void bindsNoPortAfterTheShutdown() {
        node.server.close();

        assertThatThrownBy(this::open).isInstanceOf(ClosedChannelException.class);
        assertThat(isServed()).isFalse();
    }

    private boolean isServed() {
        try {
            return exchange("GET / HTTP/1.0\r\n\r\n").startsWith("HTTP/1.1 200");
        } catch (IOException _) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gzip, deflate|true",
                "br;q=1, GZIP; q=0.5|true",
                "gzip;q=0|false",
                "gzip; q=0.000|false",
                "identity|false"
            })
    void parsesAcceptEncodingForGzip(String accepted, boolean expected) {
        assertThat(HttpResponder.acceptsGzip(List.of(accepted))).isEqualTo(expected);
    }
}

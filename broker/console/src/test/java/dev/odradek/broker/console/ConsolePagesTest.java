package dev.odradek.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.json.Json;
import dev.odradek.broker.access.Proxies;
import dev.odradek.broker.console.api.ConsoleOperation;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.json.JsonObject;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which browser requests the console accepts, and its protection against cross-site
/// requests.
class ConsolePagesTest {
    private static final InetAddress LOCAL = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress REMOTE = InetAddress.ofLiteral("10.0.0.7");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final CompletableFuture<JsonObject> later = new CompletableFuture<>();
    private final List<Integer> statuses = new ArrayList<>();
    private final ConsolePages pages =
            new ConsolePages(
                    List.of(
                            ConsoleOperation.get("see", (_, input) -> echo(input)),
                            ConsoleOperation.get("me", (_, input) -> echo(input)),
                            ConsoleOperation.post("do", (_, input) -> echo(input)),
                            ConsoleOperation.getAsync("wait", (_, _) -> later),
                            ConsoleOperation.get(
                                    "bug",
                                    (_, _) -> {
                                        throw new IllegalStateException("password=secret");
                                    })),
                    new ConsoleUsers(
                            TestAccess.of(true, clock, tasks.queue("loop", 10)),
                            1,
                            clock,
                            new Random(1)),
                    new SameSite(
                            host -> host.isEmpty() || host.equals("kafka.example.org"),
                            new Proxies(List.of())),
                    () -> false,
                    tasks.pool("console", 1),
                    tasks.queue("timer", 10),
                    100);

    private static JsonObject echo(Input input) {
        return new JsonObject().with("text", input.textOrNull("text"));
    }

    /// Records the response that the browser receives.
    private static final class RecordedResponse implements HttpPages.Responder {
        private int status;
        private Map<String, String> headers = Map.of();
        private String content = "";

        @Override
        public void text(int given, String line) {
            send(given, Map.of(), line.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void requireAuthentication(String line) {
            throw new AssertionError(line);
        }

        @Override
        public void stream(String contentType, HttpPages.Body body) {
            throw new AssertionError(contentType);
        }

        @Override
        public void send(int given, Map<String, String> sent, byte[] bytes) {
            assertThat(status).as("only one response is sent").isZero();
            status = given;
            headers = sent;
            content = new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private RecordedResponse exchange(HttpPages.Request request) {
        var response = new RecordedResponse();
        pages.handle(request, response);
        tasks.runForMs(1_000);
        return response;
    }

    private static HttpPages.Request get(String path, String... headers) {
        return TestAccess.get(path, Map.of(), headers(headers), LOCAL);
    }

    private static HttpPages.Request post(String path, String body, String... headers) {
        Map<String, String> all =
                headers("content-type", "application/json", "x-odradek-console", "1");
        all.putAll(headers(headers));
        all.values().removeIf(String::isEmpty);
        return new HttpPages.Request(
                "POST",
                path,
                Map.of(),
                all,
                TestAccess.from(LOCAL),
                body.getBytes(StandardCharsets.UTF_8));
    }

    private static Map<String, String> headers(String... more) {
        var headers = new HashMap<String, String>(Map.of("host", "localhost:9404"));
        for (int i = 0; i < more.length; i += 2) {
            headers.put(more[i], more[i + 1]);
        }
        return headers;
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, 200",
        "LOCALHOST:9404, 200",
        "127.0.0.1:9404, 200",
        "[::1]:9404, 200",
        "10.1.2.3, 200",
        "kafka.example.org:9404, 200",
        "evil.example.com, 403",
        "127.0.0.1.evil.example.com:9404, 403",
        "'localhost, evil.example.com', 403",
        "'', 403",
        ":9404, 403",
    })
    void servesOnlyAllowedHosts(String host, int status) {
        assertThat(exchange(get("/console/api/me", "host", host)).status).isEqualTo(status);
        assertThat(exchange(get("/console/tested.js", "host", host)).status).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "origin, http://localhost:9404, 200",
        "origin, https://localhost:9404, 200",
        "origin, http://localhost:1, 403",
        "origin, http://evil.example.com, 403",
        "origin, null, 403",
        "sec-fetch-site, same-origin, 200",
        "sec-fetch-site, none, 200",
        "sec-fetch-site, same-site, 403",
        "sec-fetch-site, cross-site, 403",
        "x-odradek-console, '', 403",
        "x-odradek-console, 2, 403",
        "content-type, text/plain, 403",
        "content-type, '', 403",
        "content-type, application/json; charset=utf-8, 200",
    })
    void rejectsCrossSitePost(String header, String value, int status) {
        assertThat(exchange(post("/console/api/do", "{}", header, value)).status).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"text\":\"a\"}|200",
                "{\"text\":1}|400",
                "[]|400",
                "''|400",
                "{\"text\":\"a\"|400",
            })
    void requiresJsonObjectBody(String body, int status) {
        RecordedResponse response = exchange(post("/console/api/do", body));
        assertThat(response.status).isEqualTo(status);
        assertThat(Json.object(response.content)).containsKey(status == 200 ? "text" : "message");
        assertThat(response.headers)
                .containsEntry("Content-Type", "application/json; charset=utf-8");
    }

    @Test
    void reportsUnknownOperationsAndInternalErrors() {
        assertThat(exchange(get("/console/api/none")).status).isEqualTo(404);
        assertThat(exchange(get("/console/api/do")).status).isEqualTo(404);
        assertThat(exchange(post("/console/api/see", "{}")).status).isEqualTo(404);
        RecordedResponse bug = exchange(get("/console/api/bug"));
        assertThat(bug.status).isEqualTo(500);
        assertThat(bug.content).contains("UNKNOWN_SERVER_ERROR").doesNotContain("secret");
    }

    @Test
    void onlyLocalClientsGetAnonymousAccess() {
        var fromRemote = TestAccess.get("/console/api/see", Map.of(), headers(), REMOTE);
        assertThat(exchange(fromRemote).status).isEqualTo(401);
        assertThat(exchange(get("/console/api/see", "x-forwarded-for", "10.0.0.7")).status)
                .isEqualTo(401);
        var me = TestAccess.get("/console/api/me", Map.of(), headers(), REMOTE);
        assertThat(exchange(me).content).contains("\"loginNeeded\":true", "\"clusterId\":null");
        assertThat(pages.bodyBytesMax(fromRemote)).isLessThan(20_000);
        assertThat(pages.bodyBytesMax(get("/console/api/see"))).isGreaterThan(1_000_000);
        assertThat(pages.bodyBytesMax(get("/metrics"))).isEqualTo(HttpPages.NO_POST);
        // No listener has a password mechanism.
        assertThat(
                        exchange(post("/console/api/login", "{\"user\":\"a\",\"password\":\"b\"}"))
                                .status)
                .isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "forwarded, for=10.0.0.7",
        "x-forwarded-host, kafka.example.com",
        "x-forwarded-proto, https",
        "x-forwarded-port, 443",
        "x-real-ip, 10.0.0.7",
        "via, 1.1 proxy",
        "x-envoy-external-address, 10.0.0.7",
        "host, kafka.example.org",
        "host, 10.1.2.3:8080",
        "referer, https://kafka.example.com/console/index.html",
    })
    void localProxyGetsNoAnonymousAccess(String header, String value) {
        assertThat(exchange(get("/console/api/see", header, value)).status).isEqualTo(401);
    }

    @Test
    void http10GetsNoAnonymousAccess() {
        var transport = new HttpPages.Transport(TestAccess.from(LOCAL).peer(), null, true);
        var request =
                new HttpPages.Request(
                        "GET", "/console/api/see", Map.of(), headers(), transport, new byte[0]);

        assertThat(exchange(request).status).isEqualTo(401);
    }

    /// Status 401 means that the host and origin were accepted. An empty value means that the
    /// header is absent.
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:9404, k.example.com, https, https://k.example.com, '', 401",
        "127.0.0.1:9404, k.example.com, https, https://k.example.com:8443, same-origin, 401",
        "127.0.0.1:9404, '', '', https://k.example.com, same-origin, 401",
        "k.example.com, '', https, https://k.example.com, '', 401",
        "127.0.0.1:9404, k.example.com, https, https://evil.example.com, '', 403",
        "127.0.0.1:9404, k.example.com, https, https://evil.example.com, same-origin, 403",
        "127.0.0.1:9404, k.example.com, https, https://k.example.com, same-site, 403",
        "127.0.0.1:9404, '', '', https://k.example.com, '', 403",
        "evil.example.com, evil.example.com, https, http://evil.example.com, '', 403",
        "evil.example.com, localhost, '', '', '', 403",
    })
    void checksTheOriginBehindAProxy(
            String host, String forwarded, String scheme, String origin, String site, int status) {
        var request =
                post(
                        "/console/api/do",
                        "{}",
                        "host",
                        host,
                        "x-forwarded-host",
                        forwarded,
                        "x-forwarded-proto",
                        scheme,
                        "origin",
                        origin,
                        "sec-fetch-site",
                        site);

        assertThat(exchange(request).status).isEqualTo(status);
    }

    @Test
    void limitsConcurrentRequests() {
        var waiting = new ArrayList<RecordedResponse>();
        for (int i = 0; i < ConsolePages.REQUESTS_MAX; i++) {
            waiting.add(exchange(get("/console/api/wait")));
        }
        assertThat(exchange(get("/console/api/see")).status).isEqualTo(503);
        later.complete(new JsonObject());
        waiting.forEach(each -> statuses.add(each.status));
        assertThat(statuses).containsOnly(200);
        assertThat(exchange(get("/console/api/see")).status).isEqualTo(200);
    }

    @Test
    void servesFilesWithEtagAndSecurityHeaders() {
        RecordedResponse file = exchange(get("/console/tested.js"));
        assertThat(file.status).isEqualTo(200);
        assertThat(file.content).startsWith("export const tested");
        assertThat(file.headers)
                .containsEntry("Content-Type", "text/javascript; charset=utf-8")
                .hasEntrySatisfying(
                        "Content-Security-Policy",
                        policy -> assertThat(policy).contains("default-src 'none'"));
        String tag = file.headers.getOrDefault("ETag", "");
        RecordedResponse again = exchange(get("/console/tested.js", "if-none-match", tag));
        assertThat(again.status).isEqualTo(304);
        assertThat(again.content).isEmpty();
    }

    @Test
    void filesReferencedByIndexPageAreCachedAsImmutable() {
        RecordedResponse page = exchange(get("/console/index.html"));
        assertThat(page.headers).containsEntry("Cache-Control", "no-cache");
        List<String> named =
                Pattern.compile("/console/[^\"]+")
                        .matcher(page.content)
                        .results()
                        .map(MatchResult::group)
                        .toList();
        // This module is only imported transitively.
        assertThat(named).anyMatch(path -> path.endsWith("/records/data.js"));
        for (String path : named) {
            assertThat(exchange(get(path)).headers)
                    .as(path)
                    .containsEntry("Cache-Control", "max-age=31536000, immutable");
        }
        RecordedResponse otherRelease = exchange(get("/console/v1-00000000/main.js"));
        assertThat(otherRelease.status).isEqualTo(200);
        assertThat(otherRelease.headers).containsEntry("Cache-Control", "no-cache");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "none.js",
                "../ConsolePages.class",
                "../package-info.class",
                "x/../tested.js",
                "./tested.js",
                "v1-00000000/../tested.js",
                "/tested.js",
                "tested.js/",
                "tested.js\u0000.js",
                ".tested.js",
                "..%2ftested.js",
                "tested",
            })
    void rejectsUnknownFilesAndPathTraversal(String name) {
        assertThat(exchange(get("/console/" + name)).status).isEqualTo(404);
    }
}

package dev.odradek.broker.sizes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.odradek.base.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Makes each part of each of the [RouteSamples] as large as a node with a half-full heap accepts,
/// and repeats the request with new names. The heap may grow only by what the registry counts
/// toward its limit, and by its cache. `-Dodradek.sizes.routes=<regex>` selects routes, of which
/// one must fill the registry. The default takes a few minutes, and all routes a quarter of an
/// hour.
@Tag("long")
class HttpSendHeapTest {
    private static final String SELECTED =
            System.getProperty("odradek.sizes.routes", "POST /subjects/./versions");
    private static final int HEAP_MB = 128;
    private static final long HEAP_BYTES = (long) HEAP_MB << 20;

    /// The registry's subjects are deleted at this size, so that further ones are accepted.
    private static final long STORED_BYTES_MAX = HEAP_BYTES / 16;

    /// The cache of parsed schemas, and classes and buffers that are loaded on first use.
    private static final long SLACK_BYTES = HEAP_BYTES / 16 + (4 << 20);

    private static final int BODY_CHARS_MAX = 2_090_000;
    private static final int CONSOLE_BODY_CHARS_MAX = 1_040_000;
    private static final int NAME_CHARS_MAX = 3_900;
    private static final int REPEATS = 6;
    private static final int AT_A_TIME = 48;
    private static final int BATCH_REQUESTS = 8;

    /// A measurement is worth its time once this much has been accepted.
    private static final int UNMEASURED_CHARS_MAX = 6 << 20;

    /// A request that stores only its names would take an hour to fill the registry.
    private static final int BATCH_GROWTH_BYTES_MIN = 256 << 10;

    @TempDir private Path root = Path.of("");

    private final AtomicInteger numbers = new AtomicInteger(1);

    /// A sample with one part enlarged.
    private record Variant(String route, RouteSample sample, String part, int chars) {
        @Override
        public String toString() {
            return "%s with %d characters in %s".formatted(route, chars, part);
        }
    }

    @Test
    void heapLevelsOffForEachPartOfEachRoute() throws Exception {
        Site site = Site.in(root);
        try (var node = SizedProcess.withHeap(site, HEAP_MB);
                var population = new Population(site)) {
            var run = new Run(site, node);
            Map<String, List<RouteSample>> routes = new RouteSamples(site, run.sender).all();
            long roomBytes = HEAP_BYTES / 2 - STORED_BYTES_MAX - node.liveBytes();
            population.grow(
                    Dimension.ACLS,
                    (int) (roomBytes / Dimension.ACLS.documentedBytes()) / 100 * 100);
            assertAll(
                    routes.values().stream()
                            .flatMap(List::stream)
                            .map(sample ->
                                    () -> run.sender.require(sample, numbers.incrementAndGet())));
            assertThat(
                            run.sender
                                    .send(
                                            "POST",
                                            site.registry("/subjects/a/versions"),
                                            "{\"schema\":\"a\"}")
                                    .status())
                    .as("the node has the real parsers")
                    .isEqualTo(422);
            run.baseBytes = run.uncountedBytes();

            var variants = new ArrayList<Variant>();
            routes.keySet().removeIf(route -> !route.matches(SELECTED));
            for (var route : routes.entrySet()) {
                for (RouteSample sample : route.getValue()) {
                    for (String part : sample.parts()) {
                        variants.add(run.repeatLargest(route.getKey(), sample, part));
                    }
                }
                run.endRoute(route.getKey());
            }
            variants.removeIf(each -> RouteSamples.storesMetadata(each.route()));
            run.sendTogether(variants);
            run.fillRegistry(variants);
        }
    }

    /// Headers arrive before any credential is checked.
    @Test
    void survivesConnectionsWithUnfinishedHeaders() throws Exception {
        Site site = Site.in(root);
        byte[] head =
                ("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(6_000))
                        .getBytes(StandardCharsets.US_ASCII);
        var sockets = new ArrayList<Socket>();
        try (var node = SizedProcess.withHeap(site, HEAP_MB)) {
            site.logIn();
            long beforeBytes = node.liveBytes();
            for (int i = 0; i < 600; i++) {
                int port = i % 3 == 0 ? site.httpPort() : site.registryPort();
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
                sockets.getLast().getOutputStream().write(head);
            }

            site.skim(site.registry("/subjects"));
            site.skim(site.page("/health/live"));
            assertThat(node.liveBytes() - beforeBytes).isLessThan(HEAP_BYTES / 4);
        } finally {
            for (Socket each : sockets) {
                each.close();
            }
        }
    }

    private final class Run {
        private final Site site;
        private final SizedProcess node;
        private final HttpSender sender;
        private long baseBytes;
        private long lastBytes;
        private long unmeasuredChars;

        Run(Site site, SizedProcess node) {
            this.site = site;
            this.node = node;
            this.sender = new HttpSender(site);
        }

        private HttpSender.Response send(Variant variant) throws Exception {
            HttpSender.Response response =
                    sender.send(
                            variant.sample(),
                            variant.part(),
                            variant.chars(),
                            numbers.incrementAndGet());
            assertThat(response.status()).as("%s: %s", variant, response.body()).isNotEqualTo(500);
            return response;
        }

        private boolean isAccepted(Variant variant) throws Exception {
            return variant.sample().accepts(send(variant).status());
        }

        /// Bisects the number of digits of the size. If no enlargement is accepted, the result is
        /// the largest one, because a rejected request must not be kept either.
        private Variant largest(String route, RouteSample sample, String part) throws Exception {
            int bodyCharsMax =
                    route.startsWith("console") ? CONSOLE_BODY_CHARS_MAX : BODY_CHARS_MAX;
            var largest =
                    new Variant(
                            route,
                            sample,
                            part,
                            part.startsWith("{") ? NAME_CHARS_MAX : bodyCharsMax);
            if (isAccepted(largest)) {
                return largest;
            }
            double accepted = 32;
            double rejected = largest.chars();
            while (rejected > 2.1 * accepted) {
                var between =
                        new Variant(route, sample, part, (int) Math.sqrt(accepted * rejected));
                if (isAccepted(between)) {
                    accepted = between.chars();
                    largest = between;
                } else {
                    rejected = between.chars();
                }
            }
            return largest;
        }

        Variant repeatLargest(String route, RouteSample sample, String part) throws Exception {
            Variant variant = largest(route, sample, part);
            int accepted = 0;
            for (int i = 0; i < REPEATS && (i < 2 || accepted > 0); i++) {
                accepted += isAccepted(variant) ? 1 : 0;
            }
            System.out.printf("%s: %d accepted%n", variant, accepted);
            unmeasuredChars += (long) accepted * variant.chars();
            boolean isFilled = storedBytes() > STORED_BYTES_MAX;
            if (!RouteSamples.storesMetadata(route)
                    && (isFilled || unmeasuredChars > UNMEASURED_CHARS_MAX)) {
                assertLevel(variant.toString());
            }
            if (isFilled) {
                deleteSubjects();
            }
            return variant;
        }

        /// The limits of the cluster's metadata are those of the Kafka APIs, and are tested there.
        void endRoute(String route) throws Exception {
            if (RouteSamples.storesMetadata(route)) {
                long bytes = uncountedBytes();
                baseBytes += Math.max(0, bytes - lastBytes);
                System.out.printf(
                        "%s has added %d KiB of metadata%n", route, (bytes - lastBytes) >> 10);
                lastBytes = bytes;
            } else {
                assertLevel(route);
            }
        }

        void sendTogether(List<Variant> variants) throws Exception {
            var requests = new ArrayList<Callable<HttpSender.Response>>();
            for (Variant each : variants) {
                // A preparation could not rely on being admitted.
                var alone =
                        new Variant(
                                each.route(),
                                each.sample().after(_ -> {}),
                                each.part(),
                                each.chars());
                requests.addAll(Collections.nCopies(2, () -> send(alone)));
            }
            Collections.shuffle(requests, new Random(1));
            try (ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME)) {
                for (Future<?> each : threads.invokeAll(requests)) {
                    each.get();
                }
            }
            assertLevel("all requests together");
        }

        /// Repeats each request while it makes the registry grow, the largest first.
        void fillRegistry(List<Variant> variants) throws Exception {
            for (Variant each :
                    variants.stream()
                            .sorted(Comparator.comparingInt(Variant::chars).reversed())
                            .toList()) {
                if (each.route().matches("PUT .*|POST /subjects/\\*/versions")) {
                    fillWith(each);
                }
            }
            assertThat(storedBytes()).isGreaterThanOrEqualTo(HEAP_BYTES / 4 - (2 << 20));
            assertLevel("a full registry");
            site.skim(site.registry("/schemas?subjectPrefix=:*:"));
            site.skim(site.page("/console/api/subjects"));
        }

        private void fillWith(Variant variant) throws Exception {
            long bytes = storedBytes();
            boolean isGrowing = true;
            while (isGrowing) {
                long beforeBytes = bytes;
                boolean isAccepted = isAcceptedRepeatedly(variant);
                bytes = storedBytes();
                assertThat(bytes).as("%s", variant).isLessThan(HEAP_BYTES / 3);
                isGrowing = isAccepted && bytes - beforeBytes >= BATCH_GROWTH_BYTES_MIN;
            }
        }

        /// Sends a batch of requests, because reading the registry's size takes longer than one.
        private boolean isAcceptedRepeatedly(Variant variant) throws Exception {
            for (int i = 0; i < BATCH_REQUESTS; i++) {
                if (!isAccepted(variant)) {
                    return false;
                }
            }
            return true;
        }

        private void assertLevel(String after) throws Exception {
            lastBytes = uncountedBytes();
            System.out.printf("%d KiB after %s%n", (lastBytes - baseBytes) >> 10, after);
            assertThat(lastBytes - baseBytes)
                    .as("the growth of the heap after %s", after)
                    .isLessThan(SLACK_BYTES);
            unmeasuredChars = 0;
        }

        /// Returns the live heap without what the registry counts.
        long uncountedBytes() throws Exception {
            evictLargeSchemas();
            return node.liveBytes() - storedBytes();
        }

        /// Large schemas have their own cache. Commas in a comment fill it without taking memory.
        private void evictLargeSchemas() throws Exception {
            String schema =
                    "/*%d%s*/{\\\"type\\\":\\\"int\\\"}"
                            .formatted(numbers.incrementAndGet(), ",".repeat(10_000));
            HttpSender.Response response =
                    sender.send(
                            "POST",
                            site.registry("/compatibility/subjects/none/versions"),
                            "{\"schema\":\"" + schema + "\"}");
            assertThat(response.status()).as(response.body()).isEqualTo(200);
        }

        private long storedBytes() throws IOException, InterruptedException {
            Matcher gauge =
                    Pattern.compile("(?im)^odradek_\\w*registry_sizebytes\\S* (\\S+)")
                            .matcher(site.get(site.page("/metrics?names=strimzi")).body());
            assertThat(gauge.find()).isTrue();
            return (long) Double.parseDouble(gauge.group(1));
        }

        private void deleteSubjects() throws Exception {
            String listed = site.get(site.registry("/subjects?deleted=true")).body();
            for (Object subject :
                    (List<?>) requireNonNull(Json.object("{\"all\":" + listed + "}").get("all"))) {
                if (subject.toString().matches("(:.*:)?s\\d.*")) {
                    String url = site.registry("/subjects/" + subject);
                    var _ = sender.send("DELETE", url, "");
                    assertThat(sender.send("DELETE", url + "?permanent=true", "").status())
                            .isEqualTo(200);
                }
            }
        }
    }
}

package dev.odradek.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import dev.odradek.base.json.Json;
import dev.odradek.broker.ConsoleBrowser.Response;
import dev.odradek.broker.console.decode.MockRegistry;
import dev.odradek.metadata.ConfigResource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Pages, searches and resends records through the console of whole nodes.
class RecordsConsoleTest {
    private static final int STEPS_MAX = 1_000;

    @TempDir Path root;

    private interface Scenario {
        void run(RunningNode node, ConsoleBrowser browser) throws Exception;
    }

    private enum View {
        PAGE,
        LISTING,
        SEARCH;

        Response latest(ConsoleBrowser browser, int limit) throws Exception {
            String search = "{'topic':'t','limit':" + limit + "%s}";
            return switch (this) {
                case PAGE -> browser.get("records?topic=t&before=end&limit=" + limit);
                case LISTING -> browser.post("records/search", search.formatted(""));
                case SEARCH -> browser.post("records/search", search.formatted(",'text':'record'"));
            };
        }
    }

    private void withTopic(int partitions, Scenario scenario) throws Exception {
        withTopic(new RunningNode(root), partitions, scenario);
    }

    private static void withTopic(RunningNode node, int partitions, Scenario scenario)
            throws Exception {
        node.with("transaction.state.log.num.partitions", "1")
                .with("transaction.state.log.replication.factor", "1")
                .with("transaction.state.log.min.isr", "1");
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            browser.awaitOpen();
            assertThat(
                            browser.post(
                                            "topics/create",
                                            "{'name':'t','partitions':" + partitions + "}")
                                    .status())
                    .isEqualTo(200);
            scenario.run(node, browser);
        }
    }

    private static KafkaProducer<String, String> producer(
            RunningNode node, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", "127.0.0.1:" + node.port("PLAINTEXT"));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static KafkaProducer<String, String> transactional(RunningNode node, String id) {
        KafkaProducer<String, String> producer =
                producer(node, Map.of("transactional.id", id, "retry.backoff.ms", 5));
        producer.initTransactions();
        return producer;
    }

    private static void begin(KafkaProducer<String, String> producer, String value)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("t", value)).get();
    }

    private static void produce(RunningNode node, int partition, long timestampMs, String value)
            throws IOException {
        assertThat(
                        node.produce(
                                        "t",
                                        partition,
                                        timestampMs,
                                        null,
                                        value.getBytes(StandardCharsets.UTF_8))
                                .errorCode())
                .isZero();
    }

    /// Returns the value of each record, followed by its transaction mark.
    private static List<String> values(Response response) {
        assertThat(response.status()).as(response.toString()).isEqualTo(200);
        return response.list("records").stream()
                .map(each -> (Map<?, ?>) each)
                .map(each ->
                        ((Map<?, ?>) requireNonNull(each.get("value"))).get("text")
                                + (each.containsKey("transaction")
                                        ? " " + each.get("transaction")
                                        : ""))
                .toList();
    }

    private static String position(Response response, String name) {
        return ((Map<?, ?>) response.at(name))
                .entrySet().stream()
                        .map(each -> each.getKey() + ":" + each.getValue())
                        .collect(Collectors.joining(","));
    }

    /// Asserts that paging in either direction returns the records in this order.
    private static void assertPages(ConsoleBrowser browser, int limit, List<String> expected)
            throws Exception {
        String path = "records?topic=t&limit=" + limit;
        Response page = browser.get(path + "&before=end");
        var backward = new ArrayList<>(values(page));
        while (page.at("hasPrevious").equals(true) && backward.size() <= expected.size()) {
            page = browser.get(path + "&before=" + position(page, "previous"));
            backward.addAll(0, values(page));
        }
        assertThat(backward).isEqualTo(expected);
        var forward = new ArrayList<>(values(page));
        while (page.at("hasNext").equals(true) && forward.size() <= expected.size()) {
            page = browser.get(path + "&from=" + position(page, "next"));
            forward.addAll(values(page));
        }
        assertThat(forward).isEqualTo(expected);
    }

    /// Runs a search to its end.
    private static List<String> search(ConsoleBrowser browser, String fields) throws Exception {
        var found = new ArrayList<String>();
        String cursor = "null";
        for (int i = 0; i < STEPS_MAX; i++) {
            Response step =
                    browser.post(
                            "records/search",
                            "{'topic':'t','cursor':%s,%s}".formatted(cursor, fields));
            found.addAll(values(step));
            if (step.at("cursor").equals(Json.NULL)) {
                return found;
            }
            cursor = "'" + step.at("cursor") + "'";
        }
        throw new AssertionError("The search did not end");
    }

    @Test
    void pagesThroughPartitionsInTimestampOrder() throws Exception {
        withTopic(
                4,
                (node, browser) -> {
                    var random = new Random(1);
                    var expected = new ArrayList<String>();
                    long startMs = System.currentTimeMillis();
                    for (int i = 0; i < 60; i++) {
                        expected.add(i + "x".repeat(1 << random.nextInt(16)));
                        produce(node, random.nextInt(3), startMs + i, expected.getLast());
                    }
                    assertPages(browser, 7, expected);
                    assertThat(
                                    values(
                                            browser.get(
                                                    "records?topic=t&limit=2&time="
                                                            + (startMs + 30))))
                            .isEqualTo(expected.subList(30, 32));
                    assertThat(browser.get("records?topic=t&before=0").error())
                            .isEqualTo("400 BAD_REQUEST");
                });
    }

    @Test
    void selectsPagesByEachKindOfStart() throws Exception {
        withTopic(
                2,
                (node, browser) -> {
                    produce(node, 0, -1, "untimed");
                    long startMs = System.currentTimeMillis();
                    for (int i = 0; i < 6; i++) {
                        produce(node, i % 2, startMs + i, "" + i);
                    }
                    Map<String, String> expected =
                            Map.of(
                                    "limit=2", "2 3",
                                    "limit=2&before=end", "4 5",
                                    "last=1", "4 5",
                                    "last=3&limit=3", "3 4 5",
                                    "last=0", "",
                                    "limit=2&time=0", "0 1",
                                    "limit=2&from=start", "untimed 0",
                                    "limit=2&partition=1&offset=0&last=1", "3 5",
                                    "partition=0&from=0:2,1:0", "2 4");
                    for (var each : expected.entrySet()) {
                        Response page = browser.get("records?topic=t&" + each.getKey());
                        assertThat(String.join(" ", values(page)))
                                .as(each.getKey())
                                .isEqualTo(each.getValue());
                    }
                    assertThat(browser.get("records?topic=t&from=0:0,1:4").at("error"))
                            .isEqualTo("OFFSET_OUT_OF_RANGE");

                    long beforeNanos = System.nanoTime();
                    Response waited = browser.get("records?topic=t&last=0&maxWaitMs=200");
                    assertThat(Duration.ofNanos(System.nanoTime() - beforeNanos))
                            .isGreaterThan(Duration.ofMillis(150));
                    assertThat(position(waited, "next")).isEqualTo("0:4,1:3");
                });
    }

    @Test
    void searchAdvancesWhileTransactionIsOpenInManyPartitions() throws Exception {
        int partitions = 32;
        withTopic(
                partitions,
                (node, browser) -> {
                    try (var producer = transactional(node, "open")) {
                        producer.beginTransaction();
                        var cursor = new StringJoiner(",");
                        for (int partition = 0; partition < partitions; partition++) {
                            var _ = producer.send(new ProducerRecord<>("t", partition, null, "a"));
                            cursor.add(partition + ":0:1:1:0");
                        }
                        producer.flush();

                        String request = "{'topic':'t','limit':1,'cursor':'" + cursor + "'}";
                        assertThat(values(browser.post("records/search", request)))
                                .containsExactly("a open");
                    }
                });
    }

    @Test
    void marksRecordAsUnstableIfItsMarkerIsFarAhead() throws Exception {
        withTopic(
                1,
                (node, browser) -> {
                    try (var open = transactional(node, "open");
                            var distant = transactional(node, "distant")) {
                        begin(open, "a");
                        begin(distant, "b");
                        for (int i = 0; i < 20; i++) {
                            produce(node, 0, System.currentTimeMillis(), "x".repeat(900_000));
                        }
                        distant.abortTransaction();
                        String page = "records?topic=t&from=start&limit=2";

                        assertThat(values(browser.get(page)))
                                .containsExactly("a open", "b unknown");

                        open.commitTransaction();
                        RunningCluster.await(
                                "the outcomes",
                                () -> values(browser.get(page)).equals(List.of("a", "b aborted")));
                    }
                });
    }

    @Test
    void searchesDecodedRecordsInAtMostTwoRequestsAtATime() throws Exception {
        var mayRespond = new CompletableFuture<Void>();
        try (var registry = new MockRegistry();
                var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            registry.handle(
                    "/schemas/ids/7",
                    exchange -> {
                        mayRespond.orTimeout(30, TimeUnit.SECONDS).join();
                        MockRegistry.respond(exchange, 200, MockRegistry.schema("JSON", "{}"));
                    });
            withTopic(
                    new RunningNode(root)
                            .with("odradek.http.console.schema.registry.url", registry.url())
                            .with("odradek.http.console.schema.registry.timeout.ms", "30000"),
                    1,
                    (node, browser) -> {
                        // Only the decoded form has no spaces.
                        produce(node, 0, System.currentTimeMillis(), "\0\0\0\0\7[1, 2]");
                        Callable<Response> search =
                                () -> browser.post("records/search", "{'topic':'t','text':'1,2'}");
                        var searches = new ExecutorCompletionService<Response>(clients);
                        for (int i = 0; i < 3; i++) {
                            var _ = searches.submit(search);
                        }

                        assertThat(searches.take().get().error())
                                .isEqualTo("429 THROTTLING_QUOTA_EXCEEDED");
                        assertThat(browser.get("me").status()).isEqualTo(200);
                        mayRespond.complete(null);
                        assertThat(searches.take().get().list("records")).hasSize(1);
                        assertThat(searches.take().get().list("records")).hasSize(1);
                        assertThat(search.call().list("records")).hasSize(1);
                        assertThat(
                                        browser.get("record?topic=t&partition=0&offset=0")
                                                .at("value", "decoded"))
                                .asInstanceOf(MAP)
                                .containsEntry("format", "JSON Schema")
                                .containsEntry("json", "[1,2]");
                    });
        }
    }

    /// The cursor's offsets do not exist, so the partition returns nothing, as if it were stalled.
    @Test
    void searchGivesUpPartitionThatKeepsReturningNothing() throws Exception {
        withTopic(
                1,
                (_, browser) -> {
                    String request =
                            "{'topic':'t','text':'a','from':'start','cursor':'0:0:5:1:%d'}";
                    Response waiting = browser.post("records/search", request.formatted(0));
                    assertThat(waiting.at("cursor").toString()).matches("0:0:5:1:[1-9]\\d+");

                    Response last = browser.post("records/search", request.formatted(14_950));
                    assertThat(last.at("cursor")).isEqualTo(Json.NULL);
                    assertThat(last.at("skippedCursor")).isEqualTo("0:0:5:1:0");
                    assertThat(last.list("unavailable"))
                            .singleElement(MAP)
                            .containsEntry("error", "REQUEST_TIMED_OUT");
                });
    }

    @Test
    @Tag("long")
    void showsOtherPartitionsWhileDiskIsStalled() throws Exception {
        Path stalled = root.resolve("stalled");
        var disk = new StallingDisk(stalled);
        withTopic(
                new RunningNode(root)
                        .with("log.dirs", root.resolve("data") + "," + stalled)
                        .with("log.dir.failure.timeout.ms", "600000")
                        .disk(disk.disk()),
                2,
                (node, browser) -> {
                    int waiting = Files.exists(stalled.resolve("t-0")) ? 0 : 1;
                    produce(node, 1 - waiting, System.currentTimeMillis(), "healthy");
                    produce(node, waiting, System.currentTimeMillis(), "x".repeat(200_000));
                    try (disk) {
                        disk.evictRangesOver(100_000);
                        disk.stall();

                        assertThat(
                                        browser.get("record?topic=t&offset=0&partition=" + waiting)
                                                .at("error"))
                                .isEqualTo("REQUEST_TIMED_OUT");
                        Response page = browser.get("records?topic=t&before=end");
                        assertThat(values(page)).containsExactly("healthy");
                        assertThat(page.list("unavailable"))
                                .singleElement(MAP)
                                .containsEntry("partition", (long) waiting);
                    }
                    assertThat(values(browser.get("records?topic=t&before=end"))).hasSize(2);
                });
    }

    @Test
    void marksAbortedAndOpenTransactions() throws Exception {
        withTopic(
                1,
                (node, browser) -> {
                    try (var one = transactional(node, "one");
                            var other = transactional(node, "other")) {
                        begin(one, "a");
                        begin(other, "b");
                        one.abortTransaction();
                        other.commitTransaction();
                        begin(other, "c");
                        // This transaction stays open, so the later ones are after the last stable
                        // offset.
                        begin(one, "d");
                        other.abortTransaction();
                        begin(other, "e");
                        other.commitTransaction();
                        begin(other, "f");
                        other.abortTransaction();
                        begin(other, "g");
                        produce(node, 0, System.currentTimeMillis(), "h");

                        var expected =
                                List.of(
                                        "a aborted",
                                        "b",
                                        "c aborted",
                                        "d open",
                                        "e",
                                        "f aborted",
                                        "g open",
                                        "h");
                        for (int limit : List.of(1, 3, 50)) {
                            assertPages(browser, limit, expected);
                        }
                        // `last` counts offsets, and the third from the end is a marker.
                        assertThat(values(browser.get("records?topic=t&last=3")))
                                .containsExactly("g open", "h");
                        assertThat(search(browser, "'limit':3")).isEqualTo(expected.reversed());
                        assertThat(search(browser, "'from':'start','text':'F'"))
                                .containsExactly("f aborted");
                        assertThat(values(browser.get("records?topic=t&from=0:0&maxWaitMs=5000")))
                                .isEqualTo(expected);
                    }
                });
    }

    @Test
    void searchesManyPartitionsInSteps() throws Exception {
        int partitions = 130;
        withTopic(
                partitions,
                (node, browser) -> {
                    var expected = new ArrayList<String>();
                    try (var producer =
                            producer(node, Map.of("compression.type", "lz4", "linger.ms", 50))) {
                        for (int i = 0; i < 20_000; i++) {
                            String value = (i % 97 == 0 ? "Größe " : "other ") + i;
                            var _ =
                                    producer.send(
                                            new ProducerRecord<>(
                                                    "t",
                                                    i < 10_000 ? 0 : i % partitions,
                                                    null,
                                                    value));
                            if (i % 97 == 0) {
                                expected.add(value);
                            }
                        }
                    }
                    assertThat(search(browser, "'text':'GRÖ','limit':17"))
                            .containsExactlyInAnyOrderElementsOf(expected);
                    assertThat(search(browser, "'text':'grö','limit':17,'time':1"))
                            .containsExactlyInAnyOrderElementsOf(expected);
                    assertThat(search(browser, "'text':'grö','matchCase':true")).isEmpty();
                    assertThat(
                                    search(
                                            browser,
                                            "'text':'^G.* 97.?$','regex':true,'partition':0,'offset':98"))
                            .containsExactly("Größe 970");
                    assertThat(
                                    browser.post(
                                                    "records/search",
                                                    "{'topic':'t','cursor':'0:5:1:1:0'}")
                                            .error())
                            .isEqualTo("400 BAD_REQUEST");
                    assertThat(
                                    browser.post("records/search", "{'topic':'t','cursor':'777'}")
                                            .error())
                            .isEqualTo("404 UNKNOWN_TOPIC_OR_PARTITION");
                });
    }

    @Test
    void listsWideTopicInTimestampOrder() throws Exception {
        int partitions = 130;
        withTopic(
                partitions,
                (node, browser) -> {
                    var expected = new ArrayList<String>();
                    long startMs = System.currentTimeMillis();
                    for (int i = 0; i < 200; i++) {
                        expected.add("record " + i);
                        produce(
                                node,
                                i < 170 ? i * 7 % partitions : 110,
                                startMs + i,
                                expected.getLast());
                    }

                    assertThat(search(browser, "'limit':40")).isEqualTo(expected.reversed());
                    assertThat(search(browser, "'limit':40,'from':'start'")).isEqualTo(expected);
                });
    }

    /// The first fetch covers 64 partitions and exhausts the quota. The 65th has the latest record.
    @ParameterizedTest
    @EnumSource
    void reportsThatQuotaLeftPartitionsUnread(View view) throws Exception {
        int partitions = 65;
        withTopic(
                partitions,
                (node, browser) -> {
                    long startMs = System.currentTimeMillis();
                    for (int i = 0; i < partitions; i++) {
                        produce(node, i, startMs + i, "record " + i);
                    }
                    assertThat(view.latest(browser, 100).at("unordered")).isEqualTo(false);
                    String quota =
                            "{'entity':{'client-id':'odradek-console'},'set':{'consumer_byte_rate':1}}";
                    assertThat(browser.post("quotas/alter", quota).status()).isEqualTo(200);

                    Response partial = view.latest(browser, 1);

                    assertThat(values(partial)).hasSize(1).doesNotContain("record 64");
                    assertThat(partial.at("unordered")).isEqualTo(true);
                });
    }

    @Test
    void skipsRecordsThatAreDeletedBetweenRequests() throws Exception {
        withTopic(
                1,
                (node, browser) -> {
                    for (String value : List.of("a", "b", "c", "d")) {
                        produce(node, 0, System.currentTimeMillis(), value);
                    }
                    Object cursor =
                            browser.post("records/search", "{'topic':'t','limit':1}").at("cursor");
                    try (Admin admin =
                            Admin.create(
                                    Map.of(
                                            "bootstrap.servers",
                                            "127.0.0.1:" + node.port("PLAINTEXT")))) {
                        admin.deleteRecords(
                                        Map.of(
                                                new TopicPartition("t", 0),
                                                RecordsToDelete.beforeOffset(2)))
                                .all()
                                .get();
                    }
                    assertThat(
                                    values(
                                            browser.post(
                                                    "records/search",
                                                    "{'topic':'t','cursor':'" + cursor + "'}")))
                            .containsExactly("c");
                    assertThat(browser.get("records?topic=t&from=0:1").at("error"))
                            .isEqualTo("OFFSET_OUT_OF_RANGE");
                    assertThat(values(browser.get("records?topic=t&from=0:1&skipDeleted=true")))
                            .containsExactly("c", "d");
                    assertThat(browser.get("record?topic=t&partition=0&offset=1").error())
                            .isEqualTo("404 RESOURCE_NOT_FOUND");
                });
    }

    @Test
    void downloadsAndResendsWholeRecords() throws Exception {
        withTopic(
                2,
                (node, browser) -> {
                    var value = new byte[900_000];
                    new Random(1).nextBytes(value);
                    var whole = Map.of("base64", Base64.getEncoder().encodeToString(value));
                    node.produce("t", 0, System.currentTimeMillis(), new byte[] {-1}, value);
                    String resend =
                            "{'source':{'topic':'t','partition':%d,'offset':0},'topic':'%s','partition':%d%s}";
                    browser.post("topics/create", "{'name':'other'}");

                    assertThat(
                                    browser.post(
                                                    "records/resend",
                                                    resend.formatted(
                                                            0, "t", 1, ",'headers':[{'key':''}]"))
                                            .status())
                            .isEqualTo(200);
                    assertThat(
                                    browser.post(
                                                    "records/resend",
                                                    resend.formatted(1, "other", 0, ",'key':null"))
                                            .status())
                            .isEqualTo(200);

                    assertThat(browser.get("record?topic=t&partition=1&offset=0").json())
                            .containsEntry("key", Map.of("base64", "/w=="))
                            .containsEntry("value", whole);
                    assertThat(browser.get("record?topic=other&partition=0&offset=0").json())
                            .containsEntry("key", Json.NULL)
                            .containsEntry("value", whole)
                            .containsEntry(
                                    "headers", List.of(Map.of("key", "", "value", Json.NULL)));
                    assertThat(
                                    browser.post(
                                                    "records/resend",
                                                    resend.formatted(0, "missing", 0, ""))
                                            .error())
                            .isEqualTo("404 UNKNOWN_TOPIC_OR_PARTITION");
                });
    }

    @Test
    void reportsOfflinePartitionAndAppliesQuotasOnOtherBrokers() throws Exception {
        try (var cluster = new RunningCluster(root, 3)) {
            ConsoleBrowser browser = ConsoleBrowser.of(cluster.node(1));
            cluster.start();
            browser.awaitOpen();
            cluster.createTopic("t", 3, 1);
            var partitionOf = new HashMap<Integer, Integer>();
            for (int partition = 0; partition < 3; partition++) {
                int leader = cluster.leader("t", partition);
                partitionOf.put(leader, partition);
                produce(
                        cluster.node(leader),
                        partition,
                        System.currentTimeMillis(),
                        "on " + leader);
            }
            String start = position(browser.get("records?topic=t&time=0"), "previous");

            cluster.createTopic("lagging", 1, 3);
            cluster.node(1)
                    .alterConfig(ConfigResource.Type.TOPIC, "lagging", "min.insync.replicas", "3");

            cluster.node(3).stop();

            // With too small an ISR, the high watermark stays before the new record.
            try (var producer = producer(cluster.node(1), Map.of("acks", "1"))) {
                producer.send(new ProducerRecord<>("lagging", "unreplicated")).get();
            }
            Response ahead = browser.get("records?topic=lagging&partition=0&offset=1");
            assertThat(values(ahead)).isEmpty();
            assertThat(ahead.json()).containsEntry("end", 0L).containsEntry("nextOffset", 1L);

            int offline = requireNonNull(partitionOf.get(3));
            for (String query :
                    List.of("last=50", "time=0", "from=" + start, "maxWaitMs=100&from=" + start)) {
                Response page = browser.get("records?topic=t&" + query);
                assertThat(values(page)).as(query).containsExactlyInAnyOrder("on 1", "on 2");
                assertThat(page.list("unavailable"))
                        .singleElement(MAP)
                        .containsEntry("partition", (long) offline);
            }
            assertThat(browser.get("records?topic=t&from=" + start).at("next", "" + offline))
                    .isEqualTo(0L);
            assertThat(browser.get("records?topic=t&partition=" + offline).status()).isEqualTo(503);
            Response step = browser.post("records/search", "{'topic':'t','text':'on'}");
            assertThat(values(step)).containsExactlyInAnyOrder("on 1", "on 2");
            assertThat(step.at("skippedCursor")).isEqualTo("" + offline);

            // Broker 2 sees another client ID, so only broker 1 can apply this quota.
            RunningCluster.await(
                    "the quota is set",
                    () ->
                            browser.post(
                                                    "quotas/alter",
                                                    "{'entity':{'client-id':'odradek-console'},'set':{'consumer_byte_rate':1}}")
                                            .status()
                                    == 200);
            String remote = "{'topic':'t','partition':" + partitionOf.get(2) + "}";
            RunningCluster.await(
                    "the search is throttled",
                    () -> browser.post("records/search", remote).status() == 429);
        }
    }
}

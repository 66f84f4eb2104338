package dev.odradek.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import dev.odradek.base.json.Json;
import dev.odradek.broker.ConsoleBrowser.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Pages, searches and resends records through the console of whole nodes.
class RecordsConsoleTest {
    private static final int STEPS_MAX = 1_000;

    @TempDir Path root;

    private interface Scenario {
        void run(RunningNode node, ConsoleBrowser browser) throws Exception;
    }

    private void withTopic(int partitions, Scenario scenario) throws Exception {
        var node =
                new RunningNode(root)
                        .with("transaction.state.log.num.partitions", "1")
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
        Response page = browser.get(path + "&last=" + limit);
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
                        assertThat(search(browser, "'limit':3")).isEqualTo(expected.reversed());
                        assertThat(search(browser, "'time':0,'text':'F'"))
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
                                                    "{'topic':'t','cursor':'0:5:1:1'}")
                                            .error())
                            .isEqualTo("400 BAD_REQUEST");
                    assertThat(
                                    browser.post("records/search", "{'topic':'t','cursor':'777'}")
                                            .error())
                            .isEqualTo("404 UNKNOWN_TOPIC_OR_PARTITION");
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
                    assertThat(values(browser.get("records?topic=t&from=0:1")))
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

            cluster.node(3).stop();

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

package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.json.Json;
import dev.odradek.broker.ConsoleBrowser.Response;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The sizes, counts and traffic that the console of one node shows for the whole cluster.
class UsageConsoleTest {
    private static final int VALUE_BYTES = 1000;

    @TempDir Path root;

    @Test
    void showsAndSortsFiguresOfPartitionsOnOtherBrokers() throws Exception {
        try (var cluster = new RunningCluster(root, 3).with("min.insync.replicas", "1")) {
            ConsoleBrowser browser = ConsoleBrowser.of(cluster.node(1));
            cluster.start();
            for (String topic : List.of("empty", "large", "small")) {
                cluster.createTopic(topic, 3, 1);
            }
            for (int partition = 0; partition < 3; partition++) {
                produce(cluster, "large", partition, partition + 1);
            }
            produce(cluster, "small", 0, 1);
            browser.awaitOpen();

            RunningCluster.await(
                    "all records are counted",
                    () -> browser.get("overview").at("usage", "records").equals(7L));
            Response overview = browser.get("overview");

            assertThat((Long) overview.at("usage", "size"))
                    .isBetween(7L * VALUE_BYTES, 8L * VALUE_BYTES);
            assertThat(overview.at("usage", "partial")).isEqualTo(false);
            assertThat(overview.at("gaps"))
                    .isEqualTo(
                            Map.of(
                                    "missing",
                                    List.of(),
                                    "estimated",
                                    List.of(),
                                    "denied",
                                    List.of()));
            String bySize = "topics?sort=size&descending=true&limit=2";
            assertThat(browser.get(bySize).items("name")).containsExactly("large", "small");
            assertThat(
                            browser.get(bySize + "&after=" + browser.get(bySize).at("next"))
                                    .items("name"))
                    .containsExactly("empty");
            Response large = browser.get("topic?name=large&sort=records&descending=true");
            assertThat(partitions(large, "id")).containsExactly("2", "1", "0");
            assertThat(partitions(large, "start")).containsOnly("0");
            assertThat(partitions(browser.get("topic?name=large&brief=true"), "end"))
                    .containsOnly(Json.NULL.toString());
            assertThat(browser.get("topics?sort=color").error()).isEqualTo("400 BAD_REQUEST");

            cluster.node(3).stop();
            RunningCluster.await(
                    "broker 3 is missing",
                    () -> browser.get("topic?name=large").at("usage", "partial").equals(true));

            assertThat(browser.get("topics").at("gaps", "missing").toString()).contains("broker=3");
            cluster.createTopic("whole", 1, 1);
            assertThat(browser.get("topics?sort=state&descending=true").items("name"))
                    .startsWith("whole");
        }
    }

    @Tag("long")
    @Test
    void idleOverviewNoticesTrafficOnAnotherBroker() throws Exception {
        try (var cluster = new RunningCluster(root, 2).with("min.insync.replicas", "1")) {
            ConsoleBrowser browser = ConsoleBrowser.of(cluster.node(1));
            cluster.start().createTopic("orders", 2, 1);
            int remote = cluster.leader("orders", 0) == 2 ? 0 : 1;
            browser.awaitOpen();
            RunningCluster.await(
                    "the overview is idle",
                    () -> changes(browser, "overview").equals(changes(browser, "overview")));
            Object seen = changes(browser, "overview");
            var next = new FutureTask<>(() -> changes(browser, "overview?after=" + seen));
            Thread.startVirtualThread(next);

            // The cluster's own helper would also connect to node 1, which counts as activity.
            assertThat(cluster.node(2).produce("orders", remote, 0, null, new byte[1]).errorCode())
                    .isZero();

            // The limit is shorter than the timeout of the long poll.
            assertThat(next.get(30, TimeUnit.SECONDS)).isNotEqualTo(seen);
        }
    }

    private static Object changes(ConsoleBrowser browser, String path) throws Exception {
        return browser.get(path).at("changes");
    }

    @Test
    void namesThePermissionThatAnotherBrokerRequires() throws Exception {
        RunningNode first = NodeConsoleTest.secured(new RunningNode(root.resolve("first")));
        ConsoleBrowser alice = ConsoleBrowser.of(first);
        try (first;
                var second = first.format().start().secondBroker(root.resolve("second"))) {
            // The brokers' principal is a super user only on the first node.
            second.with(
                            "authorizer.class.name",
                            "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                    .format()
                    .start();
            alice.awaitOpen().logIn("alice", "alice-secret");

            RunningCluster.await(
                    "the reason is shown",
                    () ->
                            alice.get("overview")
                                    .at("gaps", "missing")
                                    .toString()
                                    .contains("grant the brokers' principal Describe"));
            alice.post(
                    "acls/create",
                    "{'principal':'User:ANONYMOUS','host':'*','operation':'DESCRIBE',"
                            + "'permission':'ALLOW','resourceType':'CLUSTER','pattern':'LITERAL',"
                            + "'name':'kafka-cluster'}");

            RunningCluster.await(
                    "no broker is missing",
                    () -> alice.get("overview").at("gaps", "missing").equals(List.of()));

            alice.post("topics/create", "{'name':'orders','partitions':2,'replicationFactor':1}");
            RunningCluster.await(
                    "the denied query for record counts is shown",
                    () -> alice.get("topics").at("gaps", "denied").equals(List.of(2L)));
        }
    }

    private static void produce(RunningCluster cluster, String topic, int partition, int count)
            throws Exception {
        RunningNode leader = cluster.node(cluster.leader(topic, partition));
        for (int i = 0; i < count; i++) {
            assertThat(leader.produce(topic, partition, 0, null, new byte[VALUE_BYTES]).errorCode())
                    .isZero();
        }
    }

    private static List<String> partitions(Response topic, String field) {
        return new Response(200, Map.of("items", topic.at("partitions", "items"))).items(field);
    }

    @Test
    void userSeesOnlyFiguresOfTopicsThatTheyMayDescribe() throws Exception {
        RunningNode node = NodeConsoleTest.secured(new RunningNode(root));
        ConsoleBrowser alice = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            alice.awaitOpen().logIn("alice", "alice-secret");
            for (String topic : List.of("open", "secret")) {
                alice.post("topics/create", "{'name':'%s'}".formatted(topic));
                alice.post(
                        "records/produce", "{'topic':'%s','value':{'text':'v'}}".formatted(topic));
            }
            alice.post(
                    "acls/create",
                    "{'principal':'User:eve','host':'*','operation':'DESCRIBE','permission':'ALLOW',"
                            + "'resourceType':'TOPIC','pattern':'LITERAL','name':'open'}");
            RunningCluster.await(
                    "both records are counted",
                    () -> alice.get("overview").at("usage", "records").equals(2L));
            ConsoleBrowser eve = alice.another();
            eve.logIn("eve", "eve-secret");

            Response overview = eve.get("overview");

            assertThat(overview.at("usage", "records")).isEqualTo(1L);
            assertThat(overview.at("history")).isEqualTo(Json.NULL);
            assertThat(((Map<?, ?>) overview.list("nodes").getFirst()).get("usage"))
                    .isEqualTo(Json.NULL);
            assertThat(overview.list("listeners").toString())
                    .contains("LOGIN")
                    .doesNotContain("name=PLAINTEXT");
            assertThat(eve.get("topics?sort=size").items("name")).containsExactly("open");
        }
    }

    @Test
    void otherClientsReceiveNoTaggedField() throws Exception {
        try (var node = new RunningNode(root)) {
            node.format().start();

            assertThat(
                            node.call(Apis.DESCRIBE_LOG_DIRS, 4, new DescribeLogDirsRequest())
                                    .unknownTaggedFields())
                    .isEmpty();
        }
    }
}

package dev.odradek.compat.console;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.ConsoleStub;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.SaslLogin;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the console in a browser. The steps of each test are in `console/pages.mjs`.
class ConsoleIT {
    private static final String MARKUP = "<img src=x onerror=\"document.title=`owned`\">";
    private static final int RECORDS = 60;

    private final int port = Ports.free();
    private final String address = "http://127.0.0.1:" + port;

    @BeforeAll
    static void findBrowser() {
        Browser.require();
    }

    /// Uses the stub, which shows more kinds of problems than a few real nodes could.
    @Tag("long")
    @Test
    void everyPageIsAccessible() {
        try (ConsoleStub stub = ConsoleStub.start()) {
            Browser.run("pages", stub.address());
            Browser.run("hidden", stub.address());
            Browser.run("resting", stub.address());
            Browser.run("keyboard", stub.address());
        }
    }

    @Tag("long")
    @Test
    void sortsTablesAndExplainsFigures() {
        try (ConsoleStub stub = ConsoleStub.start()) {
            Browser.run("tables", stub.address());
        }
    }

    @Test
    void everyActionWorks() throws Exception {
        performEveryAction(Map.of());
    }

    @Tag("long")
    @Test
    void everyActionWorksInFirefox() throws Exception {
        performEveryAction(Browser.firefox());
    }

    @Tag("long")
    @Test
    void everyPageIsAccessibleInFirefox() {
        Map<String, String> firefox = Browser.firefox();
        try (ConsoleStub stub = ConsoleStub.start()) {
            Browser.run("pages.mjs", "pages", stub.address(), firefox);
        }
    }

    private void performEveryAction(Map<String, String> browser) throws Exception {
        var settings = Map.of("odradek.http.port", Integer.toString(port));
        try (Node node = Node.create("console", settings)) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            fill(Clients.of(node.bootstrap()));

            try (var _ = Clients.of(node.bootstrap()).with("client.id", "pusher").producer()) {
                Browser.run("pages.mjs", "actions", address, browser);
            }
            Browser.run("pages.mjs", "text", address, browser);
        }
    }

    @Test
    @Tag("long")
    void dialogsChangeOnlyWhatIsEdited() {
        var settings = Map.of("odradek.http.port", Integer.toString(port));
        try (Node node = Node.create("console-edits", settings)) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);

            Browser.run("edits", address);
        }
    }

    @Tag("long")
    @Test
    void enforcesPermissionsOfLoggedInUsers() {
        var alice = new SaslLogin("PLAIN", "alice", "alice-secret");
        var settings = new HashMap<String, String>();
        settings.put("odradek.http.port", Integer.toString(port));
        settings.put(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put(
                alice.setting("PLAINTEXT"),
                alice.jaas(
                        Map.of(
                                "username", "alice",
                                "password", "alice-secret",
                                "user_alice", "alice-secret",
                                "user_eve", "eve-secret")));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:alice;User:ANONYMOUS");
        try (Node node = Node.create("console-login", settings)) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);

            Browser.run("login", address);
        }
    }

    /// Creates the data that `console/pages.mjs` expects.
    private static void fill(Clients clients) throws Exception {
        byte[] markup = MARKUP.getBytes(StandardCharsets.UTF_8);
        try (Admin admin = clients.admin();
                var producer = clients.producer()) {
            var topics =
                    List.of(
                            new NewTopic("orders", 3, (short) 1),
                            new NewTopic("odd", 1, (short) 1));
            admin.createTopics(topics).all().get();
            for (int i = 0; i < RECORDS; i++) {
                byte[] key = ("order-" + i).getBytes(StandardCharsets.UTF_8);
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>("orders", partition, key, key)).get();
                }
            }
            byte[] invisible = "ע\u202Egnp.exe\u0000\n".getBytes(StandardCharsets.UTF_8);
            var odd = new ProducerRecord<>("odd", markup, invisible);
            odd.headers().add(MARKUP, markup);
            producer.send(odd).get();
            producer.send(new ProducerRecord<>("odd", new byte[] {0, -1}, null)).get();
            var offsets =
                    Map.of(
                            new TopicPartition("orders", 0), new OffsetAndMetadata(10),
                            new TopicPartition("orders", 1), new OffsetAndMetadata(RECORDS));
            admin.alterConsumerGroupOffsets("billing", offsets).all().get();
            admin.alterConsumerGroupOffsets(MARKUP, offsets).all().get();
            var subscription = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");
            var often =
                    Stream.of(
                                    new ConfigEntry("metrics", "*"),
                                    new ConfigEntry("interval.ms", "1000"))
                            .map(each -> new AlterConfigOp(each, AlterConfigOp.OpType.SET))
                            .toList();
            admin.incrementalAlterConfigs(Map.of(subscription, often)).all().get();
        }
    }
}

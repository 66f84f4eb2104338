package dev.odradek.compat.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.SaslLogin;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the HTTP endpoints for metrics and health, and their access control.
class PrometheusIT {
    private static final SaslLogin ALICE = new SaslLogin("PLAIN", "alice", "alice-secret");
    private static final SaslLogin EVE = new SaslLogin("PLAIN", "eve", "eve-secret");
    private static final SaslLogin SCRAM = new SaslLogin("SCRAM-SHA-256", "scram", "scram-secret");
    private static final String GROUP = "a \"group\" \\ ע";

    private final HttpClient client = HttpClient.newHttpClient();
    private final int port = Ports.free();

    @Test
    void servesMetricsOnlyToAuthorizedUsers() throws Exception {
        var settings = new HashMap<String, String>();
        settings.put("odradek.http.port", Integer.toString(port));
        settings.put(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put(
                ALICE.setting("PLAINTEXT"),
                ALICE.jaas(
                        Map.of(
                                "username", "alice",
                                "password", "alice-secret",
                                "user_alice", "alice-secret",
                                "user_eve", "eve-secret")));
        settings.put(SCRAM.setting("PLAINTEXT"), SCRAM.jaas(Map.of()));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:alice;User:scram;User:ANONYMOUS");
        try (Node node = Node.create("prometheus", settings)) {
            var users = new ArrayList<String>(List.of("--standalone"));
            users.addAll(SCRAM.addScram());
            node.format(Kind.ODRADEK, users).start(Kind.ODRADEK);
            createLag(node);

            assertThat(get("/health/live", null).body()).isEqualTo("live\n");
            assertThat(get("/health/ready", null).statusCode()).isEqualTo(200);
            assertThat(get("/metrics", null).statusCode()).isEqualTo(401);
            assertThat(get("/metrics", ALICE.wrong()).statusCode()).isEqualTo(401);
            assertThat(get("/metrics", EVE).statusCode()).isEqualTo(403);
            assertThat(get("/metrics?names=confluent", SCRAM).body())
                    .contains("kafka_log_logmanager_offlinelogdirectorycount 0\n");
            assertThat(get("/metrics", ALICE).body())
                    .contains("kafka_log_logmanager_offlinelogdirectorycount 0\n")
                    .contains("jvm_memory_used_bytes{area=\"heap\"} ")
                    .contains(
                            "kafka_topic_partition_current_offset"
                                    + "{topic=\"read\",partition=\"0\"} 3\n")
                    .contains(
                            "kafka_consumergroup_lag{consumergroup=\"a \\\"group\\\" \\\\ ע\","
                                    + "topic=\"read\",partition=\"0\"} 2\n")
                    .contains("kafka_consumergroup_lag_seconds{consumergroup=\"a ")
                    .contains("num_partitions{state=\"active\"} ");
            assertThat(node.process().output()).doesNotContain(" ERROR ");
        }
    }

    /// Produces three records and commits offset 1, which leaves the group a lag of two.
    private static void createLag(Node node) throws Exception {
        var clients = Clients.of(node.bootstrap()).with(ALICE.settings());
        try (Admin admin = clients.admin();
                var producer = clients.textProducer()) {
            admin.createTopics(List.of(new NewTopic("read", 1, (short) 1))).all().get();
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("read", "value")).get();
            }
            admin.alterConsumerGroupOffsets(
                            GROUP, Map.of(new TopicPartition("read", 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
    }

    private HttpResponse<String> get(String path, @Nullable SaslLogin login) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (login != null) {
            byte[] both = (login.user() + ":" + login.password()).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(both));
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}

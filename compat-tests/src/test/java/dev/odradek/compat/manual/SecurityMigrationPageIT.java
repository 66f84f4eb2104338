package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the steps of `docs/operating/security-migration.md`.
@Tag("long")
class SecurityMigrationPageIT {
    private static final String PREPARE = "Prepare certificates and users";
    private static final String OPEN = "Open the secure listeners";
    private static final String NODES = "Move the nodes' connections";
    private static final String CLIENTS = "Move the clients";
    private static final String CLOSE = "Close the old listeners";

    @Test
    void securesEveryListenerWhileClientsContinue() throws Exception {
        Page page = Page.read("operating/security-migration.md");
        assertThat(page.headings()).containsExactly(PREPARE, CLIENTS);
        try (var cluster = PageCluster.plaintext("security-migration-page")) {
            cluster.setUp("offsets.topic.num.partitions=3\n", "");
            cluster.create(new NewTopic("orders", 1, (short) 3));
            for (int id = 1; id <= 3; id++) {
                cluster.installCertificate(id);
                cluster.machine(id).follow(page.blocks(PREPARE));
            }

            restartUnderLoad(
                    cluster,
                    cluster.clients(),
                    "open",
                    cluster.securitySettings() + settings(page, OPEN));
            restartUnderLoad(cluster, cluster.clients(), "move", settings(page, NODES));
            for (int id = 1; id <= 3; id++) {
                cluster.writeCredentials(id);
                cluster.machine(id).follow(page.blocks(CLIENTS));
            }
            Clients secured = cluster.clients("kafka-1:9094,kafka-2:9094,kafka-3:9094");
            restartUnderLoad(cluster, secured, "close", settings(page, CLOSE));

            RoundTrip.check(secured, "orders", List.of("after"));
            cluster.machine(1)
                    .run(
                            """
                            curl -s http://kafka-1:9092; echo "status $?" # prints "status 7"
                            curl -s http://kafka-1:9093; echo "status $?" # prints "status 7"
                            kafka-metadata-quorum.sh $admin describe --status | grep CONTROLLER:// # repeat until it prints nothing
                            """);
        }
    }

    private static String settings(Page page, String heading) {
        return page.blocks(heading, "properties").getFirst();
    }

    /// Restarts all nodes while a producer writes to a new topic, which must then have each record
    /// once.
    private static void restartUnderLoad(
            PageCluster cluster, Clients clients, String topic, String settings) throws Exception {
        var written = new ArrayList<String>();
        var restart =
                new FutureTask<>(() -> {
                    cluster.restartWith(settings);
                    return "last";
                });
        try (var producer =
                clients.with("linger.ms", 50).with("delivery.timeout.ms", 30_050).textProducer()) {
            Thread.ofPlatform().daemon().start(restart);
            while (!restart.isDone()) {
                String value = String.valueOf(written.size());
                producer.send(new ProducerRecord<>(topic, value)).get();
                written.add(value);
            }
        }
        written.add(restart.get());
        RoundTrip.check(clients, topic, written);
    }
}

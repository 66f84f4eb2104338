package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Downloads;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Postgres;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs Debezium on the bundled Connect worker, while rows are inserted into PostgreSQL.
@Tag("long")
class DebeziumIT {
    private static final TopicPartition ORDERS = new TopicPartition("shop.public.orders", 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int ROWS_PER_STEP = 500;

    private static final String CONNECTOR =
            """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "exactly.once.support": "required",
              "plugin.name": "pgoutput",
              "database.hostname": "127.0.0.1",
              "database.port": "%d",
              "database.user": "debezium",
              "database.dbname": "shop",
              "table.include.list": "public.orders",
              "topic.prefix": "shop",
              "topic.creation.default.partitions": "1",
              "topic.creation.default.replication.factor": "3",
              "key.converter": "org.apache.kafka.connect.storage.StringConverter",
              "value.converter": "org.apache.kafka.connect.json.JsonConverter",
              "value.converter.schemas.enable": "false"
            }
            """;

    private static final String TABLES =
            """
            CREATE TABLE orders (id serial PRIMARY KEY);
            CREATE TABLE stop ();
            INSERT INTO orders SELECT FROM generate_series(1, %d)
            """
                    .formatted(ROWS_PER_STEP);

    private static final String INSERT_UNTIL_STOPPED =
            """
            DO $$ BEGIN
              WHILE NOT EXISTS (SELECT FROM stop) LOOP
                INSERT INTO orders SELECT FROM generate_series(1, 5);
                COMMIT;
                PERFORM pg_sleep(0.02);
              END LOOP;
            END $$
            """;

    private final List<String> keys = new ArrayList<>();

    @Test
    void eachRowBecomesOneRecordAcrossKillsOfEveryNodeAndTheWorker() throws IOException {
        try (var postgres = Postgres.start("debezium-postgres");
                var cluster =
                        Cluster.create(
                                "debezium", Shape.combined(3), ConnectWorker.SHORT_SESSIONS)) {
            postgres.run(TABLES);
            cluster.of(Kind.underTest()).format().start();
            ConnectWorker worker = install(cluster, postgres);

            try (Child killed = worker.launch("killed");
                    var consumer = committedReader(cluster)) {
                read(consumer, ROWS_PER_STEP, killed);
                try (Child inserts = postgres.launch(INSERT_UNTIL_STOPPED)) {
                    for (Member member : cluster.members()) {
                        new Topics(cluster.bootstrap()).awaitNoneUnderReplicated(TIMEOUT);
                        read(consumer, rows(postgres).size() + ROWS_PER_STEP, killed);
                        member.kill().start();
                    }
                    read(consumer, rows(postgres).size() + ROWS_PER_STEP, killed);
                    killed.kill();

                    try (Child restarted = worker.launch("restarted")) {
                        read(consumer, rows(postgres).size() + ROWS_PER_STEP, restarted);
                        postgres.run("INSERT INTO stop DEFAULT VALUES");
                        assertThat(inserts.awaitExit(TIMEOUT)).as(inserts.printed()).isZero();
                        List<String> rows = rows(postgres);
                        read(consumer, rows.size(), restarted);

                        assertThat(keys).isEqualTo(rows);
                    }
                }
            }
        }
    }

    private static ConnectWorker install(Cluster cluster, Postgres postgres) throws IOException {
        Path directory = cluster.member(1).node().directory().resolve("worker");
        Path plugins = Files.createDirectories(directory.resolve("plugins"));
        Path archive = Folders.files(Downloads.profile("debezium")).getFirst();
        Child.Ended tar =
                Child.run(
                        directory,
                        Map.of(),
                        List.of("tar", "-xzf", archive.toString(), "-C", "plugins"));
        assertThat(tar.status()).as(tar.err()).isZero();
        return new ConnectWorker(
                directory,
                cluster.bootstrap(),
                "plugin.path=" + plugins,
                CONNECTOR.formatted(postgres.port()));
    }

    private static Consumer<String, String> committedReader(Cluster cluster) {
        var consumer =
                Clients.of(cluster.bootstrap())
                        .with("isolation.level", "read_committed")
                        .with("allow.auto.create.topics", false)
                        .with("auto.offset.reset", "earliest")
                        .textConsumer();
        consumer.assign(List.of(ORDERS));
        return consumer;
    }

    /// Returns the key that each row must have in the topic.
    private static List<String> rows(Postgres postgres) {
        return postgres.run("SELECT 'Struct{id=' || id || '}' FROM orders ORDER BY id");
    }

    private void read(Consumer<String, String> consumer, int total, Child worker) {
        Await.within(TIMEOUT)
                .showing(() -> keys.size() + " records\n" + worker.printed())
                .repeatUntil(
                        total + " records",
                        () -> keys.size() >= total,
                        () ->
                                consumer.poll(Duration.ofMillis(100))
                                        .forEach(each -> keys.add(each.key())));
    }
}

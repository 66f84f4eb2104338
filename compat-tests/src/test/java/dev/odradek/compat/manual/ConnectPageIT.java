package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Downloads;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/connect.md`.
@Tag("long")
class ConnectPageIT {
    private static final String START = "Start a worker";
    private static final String ADD = "Add a connector";

    @Test
    void debeziumCopiesTableToTopic() throws IOException {
        Page page =
                Page.read("operating/connect.md").expecting("--topic shop", "prints \"teapot\"");
        assertThat(page.headings()).containsExactly(START, ADD);
        try (var postgres = Postgres.start("connect-page-postgres");
                var host = PackagedMachine.standalone("connect-page")) {
            UnaryOperator<String> inClone =
                    PackagedMachine.replacing(
                            Map.of(
                                    "/etc/odradek", Home.checkout() + "/config",
                                    "127.0.0.1:8083", "127.0.0.1:" + Ports.free(),
                                    "5432", String.valueOf(postgres.port())));
            postgres.run(
                    "CREATE TABLE orders (item text PRIMARY KEY); INSERT INTO orders VALUES ('teapot')");
            Path archive = Folders.files(Downloads.profile("debezium")).getFirst();
            Files.copy(archive, host.file(archive.getFileName().toString()));
            host.restart();

            host.follow(page.blocks(START).stream().map(inClone).toList());
            host.follow(page.blocks(ADD).stream().map(inClone).toList());
        }
    }
}

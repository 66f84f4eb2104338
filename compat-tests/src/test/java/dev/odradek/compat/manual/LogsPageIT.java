package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/logs.md`.
@Tag("long")
class LogsPageIT {
    private static final String LEVEL = "Change a log level";
    private static final String CUSTOM = "Use your own configuration";

    @Test
    void changesLevelAndUsesCustomConfiguration() throws IOException {
        Page page =
                Page.read("operating/logs.md")
                        .expecting("--describe", "prints \"kafka.request.logger=DEBUG\"");
        assertThat(page.headings()).containsExactly(LEVEL, CUSTOM);
        try (var host = PackagedMachine.standalone("logs-page")) {
            host.restart();

            host.run(page.blocks(LEVEL).getFirst());
            host.await("cat /var/log/odradek/kafka-request.log", "DESCRIBE_CONFIGS");
            host.run(page.blocks(LEVEL).getLast());
            assertThat(host.output("kafka-configs.sh $loggers --describe"))
                    .contains("kafka.request.logger=WARN");

            String defaults = Files.readString(Home.checkout().resolve("config/log4j2.yaml"));
            host.write("custom.yaml", defaults.replace("server.log", "custom.log"));
            host.follow(page.blocks(CUSTOM));
            host.await("cat /var/log/odradek/custom.log", "Kafka Server started");
        }
    }
}

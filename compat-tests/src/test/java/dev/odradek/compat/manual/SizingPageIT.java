package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/sizing.md`.
class SizingPageIT {
    private static final String MEMORY = "Set the memory";

    @Test
    void derivesBudgetsFromDirectMemory() throws IOException {
        Page page = Page.read("operating/sizing.md");
        assertThat(page.headings()).containsExactly(MEMORY);
        try (var host = PackagedMachine.standalone("sizing-page")) {
            host.configure("odradek.http.port=9404");

            host.follow(page.blocks(MEMORY));

            host.awaitHttp();
            assertThat(metric(host, "jvm_memory_max_bytes{area=\"heap\"}"))
                    .isBetween(0.95 * (2L << 30), 1.0 * (2L << 30));
            assertThat(metric(host, "kafka_network_socketserver_memorypoolavailable"))
                    .isEqualTo((1 << 30) / 2.0);
            assertThat(metric(host, "odradek_network_responsememory_limitbytes"))
                    .isEqualTo((1 << 30) / 8.0);
        }
    }

    private static double metric(PackagedMachine host, String series) {
        return Double.parseDouble(
                host.output(
                        "curl -fsS http://kafka-1:9404/metrics | sed -n 's/^%s //p'"
                                .formatted(series)));
    }
}

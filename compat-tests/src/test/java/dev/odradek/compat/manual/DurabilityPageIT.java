package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Shape;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/durability.md`.
@Tag("long")
class DurabilityPageIT {
    private static final String ONE = "Survive the loss of one machine";
    private static final String ALL = "Survive a power loss of all machines";
    private static final String CONFIGS = "kafka-configs.sh $brokers --describe --topic payments";

    /// Checks that the commands set what the page promises. `PowerCutClusterIT` cuts the power.
    @Test
    void configuresReplicationAndFlushing() throws IOException {
        Page page = Page.read("operating/durability.md");
        assertThat(page.headings()).containsExactly(ONE, ALL);
        try (var cluster =
                        Cluster.create("durability-page", Shape.combined(3), Map.of())
                                .of(Kind.ODRADEK)
                                .format()
                                .start();
                var host =
                        new PackagedMachine(
                                Home.work().resolve("durability-page/client"),
                                text -> text.replace("kafka-1:9092", cluster.bootstrap()),
                                Map.of())) {
            host.follow(page.blocks(ONE));
            host.run(page.blocks(ALL).getFirst());
            assertThat(host.output(CONFIGS)).contains("min.insync.replicas=2", "flush.messages=1");

            host.run("echo paid | kafka-console-producer.sh $brokers --topic payments");
            assertThat(host.output("kafka-get-offsets.sh $brokers --topic payments"))
                    .isEqualToIgnoringWhitespace("payments:0:1");

            host.run(page.blocks(ALL).getLast());
            assertThat(host.output(CONFIGS)).doesNotContain("flush.messages");
        }
    }
}

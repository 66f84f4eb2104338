package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/cluster.md`.
@Tag("long")
class ClusterPageIT {
    private static final String CHECK = "Check the cluster";

    @Test
    void setsUpAClusterThatToleratesTheLossOfANode() throws Exception {
        Page page = Page.read("operating/cluster.md");
        assertThat(page.headings())
                .containsExactly(PageCluster.GENERATE, PageCluster.FORMAT, CHECK);
        try (var cluster = PageCluster.plaintext("cluster-page")) {
            cluster.setUp("", "");
            cluster.machine(1).follow(page.blocks(CHECK));

            assertThat(cluster.voters()).containsExactly(1, 2, 3);
            cluster.awaitIsr("orders", 1, 2, 3);
            cluster.awaitIsr("__consumer_offsets", 1, 2, 3);

            RoundTrip.check(cluster.clients(), "payments", List.of("one"));
            cluster.machine(1).kill();
            RoundTrip.check(cluster.clients(), "payments", List.of("one", "two"));
        }
    }
}

package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/balancing.md` on a broker that has just joined a secured
/// cluster.
@Tag("long")
class BalancingPageIT {
    private static final String PREVIEW = "Preview the moves";
    private static final String TURN_ON = "Turn it on";
    private static final String DRAIN = "Drain a broker";
    private static final String OFFSETS = "__consumer_offsets";

    /// The nodes share the disk of this machine, which may be nearly full.
    private static final String WHOLE_DISK = "odradek.balancer.disk.percent=100";

    @Test
    void fillsABrokerFromAnExportedPlanAndDrainsIt() throws Exception {
        Page page =
                Page.read("operating/balancing.md")
                        .expecting("curl -s ", "repeat until it prints \"reason\"");
        assertThat(page.headings()).containsExactly(PREVIEW, TURN_ON, DRAIN);
        try (var cluster = PageCluster.secured("balancing-page")) {
            String https =
                    Page.read("operating/console.md")
                            .blocks("Open it to other machines", "properties")
                            .getFirst();
            cluster.setUp(https + WHOLE_DISK, "");
            RoundTrip.check(cluster.clients(), "orders", List.of("before"));
            PackagedMachine broker = addBroker(cluster);

            broker.follow(page.blocks(PREVIEW));
            assertThat(cluster.partitions(OFFSETS))
                    .anyMatch(partition -> PageCluster.ids(partition.isr()).contains(4));

            broker.follow(page.blocks(TURN_ON));
            broker.follow(page.blocks(DRAIN));
            cluster.awaitIsr(OFFSETS, 1, 2, 3);
            RoundTrip.check(cluster.clients(), "orders", List.of("before", "after"));
        }
    }

    private static PackagedMachine addBroker(PageCluster cluster) throws Exception {
        Page runbook = Page.read("operating/runbook-nodes.md");
        String heading = "Add a broker";
        PackagedMachine broker = cluster.prepare(4);
        broker.configure(runbook.blocks(heading, "properties").getFirst());
        broker.follow(runbook.blocks("Prepare a machine"));
        broker.follow(runbook.blocks(heading));
        return broker;
    }
}

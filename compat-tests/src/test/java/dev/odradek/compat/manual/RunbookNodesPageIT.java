package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/runbook-nodes.md`.
@Tag("long")
class RunbookNodesPageIT {
    private static final String PREPARE = "Prepare a machine";
    private static final String ADD_BROKER = "Add a broker";
    private static final String REASSIGN = "Reassign partitions";
    private static final String REMOVE_BROKER = "Remove a broker";
    private static final String ADD_CONTROLLER = "Add a controller";
    private static final String REMOVE_CONTROLLER = "Remove a controller";

    @Test
    void addsAndRemovesABrokerAndAController() throws Exception {
        Page page = Page.read("operating/runbook-nodes.md");
        assertThat(page.headings())
                .containsExactly(
                        PREPARE,
                        ADD_BROKER,
                        REASSIGN,
                        REMOVE_BROKER,
                        ADD_CONTROLLER,
                        REMOVE_CONTROLLER);
        try (var cluster = PageCluster.secured("runbook-nodes-page")) {
            cluster.setUp("offsets.topic.num.partitions=8\n", "");
            RoundTrip.check(cluster.clients(), "orders", List.of("before"));

            addAndRemoveBroker(page, cluster);
            addAndRemoveController(page, cluster);

            RoundTrip.check(cluster.clients(), "orders", List.of("before", "after"));
        }
    }

    private static void addAndRemoveBroker(Page page, PageCluster cluster) throws Exception {
        PackagedMachine broker = cluster.prepare(4);
        broker.configure(page.blocks(ADD_BROKER, "properties").getFirst());
        broker.follow(page.blocks(PREPARE));
        broker.follow(page.blocks(ADD_BROKER));
        broker.follow(page.blocks(REASSIGN));
        assertThat(cluster.partitions("__consumer_offsets"))
                .anyMatch(partition -> PageCluster.ids(partition.isr()).contains(4));

        broker.run(page.blocks(REMOVE_BROKER).getFirst());
        broker.follow(page.blocks(REASSIGN));
        broker.follow(page.blocks(REMOVE_BROKER).subList(1, 3));
        cluster.awaitIsr("__consumer_offsets", 1, 2, 3);
        try (Admin admin = cluster.admin()) {
            var options = new DescribeClusterOptions().includeFencedBrokers(true);
            assertThat(PageCluster.ids(admin.describeCluster(options).nodes().get()))
                    .containsExactly(1, 2, 3);
        }
    }

    private static void addAndRemoveController(Page page, PageCluster cluster) throws Exception {
        PackagedMachine controller = cluster.prepare(5);
        controller.configure(page.blocks(ADD_CONTROLLER, "properties").getFirst());
        controller.follow(page.blocks(PREPARE));
        controller.follow(page.blocks(ADD_CONTROLLER));
        assertThat(cluster.voters()).containsExactly(1, 2, 3, 5);

        controller.follow(page.blocks(REMOVE_CONTROLLER));
        assertThat(cluster.voters()).containsExactly(1, 2, 3);
    }
}

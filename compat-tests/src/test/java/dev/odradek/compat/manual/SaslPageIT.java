package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/sasl.md`.
@Tag("long")
class SaslPageIT {
    private static final String CHANGE = "Change a password";
    private static final String BROKERS = "Change the brokers' password";
    private static final String DELETE = "Delete a user";
    private static final String FAILURES = "Find failed authentications";

    @Test
    void changesPasswordAndDeletesUser() throws IOException {
        Page page =
                Page.read("operating/sasl.md")
                        .expecting("Failed authentication with", "prints \"shop\"");
        assertThat(page.headings()).containsExactly(CHANGE, BROKERS, DELETE, FAILURES);
        try (var cluster = PageCluster.securedWithHostNames("sasl-page")) {
            PackagedMachine host = SecurityPage.follow(cluster);

            List.of(CHANGE, DELETE, FAILURES).forEach(heading -> host.follow(page.blocks(heading)));

            assertThat(host.output("kafka-configs.sh $admin --describe --entity-type users"))
                    .contains("shop")
                    .doesNotContain("billing");
            assertThat(host.output("kafka-acls.sh $admin --list")).contains("User:billing");
        }
    }

    @Test
    void changesTheBrokersPasswordWithoutAFailedAuthentication() throws Exception {
        Page page = Page.read("operating/sasl.md");
        try (var cluster = PageCluster.secured("sasl-page-brokers")) {
            cluster.setUp("offsets.topic.num.partitions=3\n", "");
            RoundTrip.check(cluster.clients(), "orders", List.of("before"));
            List<String> variables =
                    Page.read("operating/upgrading.md").blocks("Check the cluster");
            cluster.machines().forEach(machine -> machine.follow(variables));

            cluster.machine(1).run(page.blocks(BROKERS).getFirst());
            for (String settings : page.blocks(BROKERS, "properties")) {
                cluster.restartWith(settings);
            }
            cluster.machine(1).run(page.blocks(BROKERS).getLast());

            cluster.machine(1).restart();
            cluster.awaitIsr("orders", 1, 2, 3);
            RoundTrip.check(cluster.clients(), "orders", List.of("before", "after"));
            cluster.machine(1)
                    .run(
                            "grep 'Failed authentication' ../kafka-?/var/log/odradek/server.log* # prints nothing");
        }
    }
}

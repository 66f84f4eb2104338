package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/runbook-alerts.md`.
@Tag("long")
class RunbookAlertsPageIT {
    private static final String INTRODUCTION = "Responding to alerts";
    private static final String DOWN = "A node is down";
    private static final String ISOLATED = "A leader is isolated";

    @Test
    void checksASecuredCluster() throws IOException {
        Page page =
                Page.read("operating/runbook-alerts.md")
                        .expecting("odradek-health.sh", "repeat until it prints \"HEALTHY\"")
                        .expecting("/health/ready", "repeat until it prints \"200\"")
                        .expecting("/health/quorum", "prints \"connected\"");
        assertThat(page.headings()).containsExactly(INTRODUCTION, DOWN, ISOLATED);
        try (var cluster = PageCluster.secured("runbook-alerts-page")) {
            cluster.setUp("", "");
            PackagedMachine host = cluster.machine(1);

            page.headings().forEach(heading -> host.follow(page.blocks(heading)));

            cluster.destroy(2);
            cluster.destroy(3);
            host.await("curl -sS http://127.0.0.1:9404/health/quorum", "disconnected");
            host.await("odradek-health.sh $admin", "#a-node-is-disconnected");
        }
    }
}

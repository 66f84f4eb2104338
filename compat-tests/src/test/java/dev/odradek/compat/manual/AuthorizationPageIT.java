package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/authorization.md`.
@Tag("long")
class AuthorizationPageIT {
    private static final String GRANT = "Grant access";
    private static final String REVOKE = "Revoke access";
    private static final String DENIED = "Find out why a request was denied";

    @Test
    void grantsAndRevokesAccess() throws IOException {
        Page page =
                Page.read("operating/authorization.md")
                        .expecting("--list --principal", "prints \"PREFIXED\"")
                        .expecting("shop.carts", "prints \"Created topic\"")
                        .expecting("is Denied", "prints \"shop.returns\"");
        assertThat(page.headings()).containsExactly(GRANT, REVOKE, DENIED);
        try (var cluster = PageCluster.securedWithHostNames("authorization-page")) {
            PackagedMachine host = SecurityPage.follow(cluster);

            host.follow(page.blocks(GRANT));
            host.follow(page.blocks(REVOKE));

            assertThat(host.output("kafka-topics.sh $admin --list"))
                    .contains("shop.carts")
                    .doesNotContain("shop.returns");
            String leader =
                    host.output(
                            "kafka-metadata-quorum.sh $admin describe --status"
                                    + " | sed -n 's/^LeaderId://p'");
            cluster.machine(Integer.parseInt(leader.strip())).follow(page.blocks(DENIED));
        }
    }
}

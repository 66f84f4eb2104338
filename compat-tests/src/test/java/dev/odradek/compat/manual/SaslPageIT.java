package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/sasl.md`.
@Tag("long")
class SaslPageIT {
    private static final String CHANGE = "Change a password";
    private static final String DELETE = "Delete a user";
    private static final String FAILURES = "Find failed authentications";

    @Test
    void changesPasswordAndDeletesUser() throws IOException {
        Page page =
                Page.read("operating/sasl.md")
                        .expecting("Failed authentication with", "prints \"shop\"");
        assertThat(page.headings()).containsExactly(CHANGE, DELETE, FAILURES);
        try (var cluster = new SecurityCluster()) {
            PackagedMachine host = cluster.secure("sasl-page");

            page.headings().forEach(heading -> host.follow(page.blocks(heading)));

            assertThat(host.output("kafka-configs.sh $admin --describe --entity-type users"))
                    .contains("shop")
                    .doesNotContain("billing");
            assertThat(host.output("kafka-acls.sh $admin --list")).contains("User:billing");
        }
    }
}

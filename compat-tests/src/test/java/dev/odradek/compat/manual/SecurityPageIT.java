package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/security.md`.
@Tag("long")
class SecurityPageIT {
    @Test
    void admitsOnlyAuthorizedClients() throws IOException {
        assertThat(Page.read("operating/security.md").headings())
                .containsExactly(
                        PageCluster.AUTHORITY,
                        PageCluster.CERTIFICATES,
                        PageCluster.SECURE,
                        PageCluster.FORMAT,
                        PageCluster.ADMINISTRATOR,
                        SecurityPage.CLIENTS,
                        SecurityPage.CHECK);
        try (var cluster = PageCluster.securedWithHostNames("security-page")) {
            PackagedMachine host = SecurityPage.follow(cluster);

            // Only the authorized record was written, and all brokers replicate it.
            assertThat(host.output("kafka-get-offsets.sh $admin --topic orders"))
                    .isEqualToIgnoringWhitespace("orders:0:1");
            assertThat(host.output("kafka-topics.sh $admin --describe --topic orders"))
                    .containsPattern("Isr: \\d,\\d,\\d");

            // The consumer may have reached any of the brokers.
            host.await(
                    "cat ../kafka-?/var/log/odradek/kafka-authorizer.log", "User:shop is Denied");

            // The controller listener rejects a client that has no certificate.
            host.run(
                    "sed s/SASL_SSL/SSL/ /etc/odradek/admin.properties >/etc/odradek/tls.properties");
            host.run(
                    "kafka-metadata-quorum.sh --bootstrap-controller kafka-1:9093"
                            + " --command-config /etc/odradek/tls.properties describe --status"
                            + "   # prints \"SslAuthenticationException\"");
        }
    }
}

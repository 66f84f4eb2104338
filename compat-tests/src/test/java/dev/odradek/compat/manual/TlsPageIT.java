package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/tls.md`.
@Tag("long")
class TlsPageIT {
    private static final String RENEW = "Renew a certificate";

    @Test
    void renewsCertificateWithoutRestart() throws IOException {
        Page page = Page.read("operating/tls.md");
        assertThat(page.headings()).containsExactly(RENEW);
        try (var cluster = new SecurityCluster()) {
            PackagedMachine host = cluster.secure("tls-page");

            host.follow(page.blocks(RENEW));

            String old = host.output("openssl x509 -in kafka-1.pem -noout -serial").strip();
            assertThat(host.output("served")).startsWith("serial=").doesNotContain(old);
            assertThat(host.output("kafka-topics.sh $admin --list")).contains("orders");

            host.run("mv /etc/odradek/node.pem.old /etc/odradek/node.pem");
            host.await("served", old);
        }
    }
}

package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/tls.md`.
@Tag("long")
class TlsPageIT {
    private static final String RENEW = "Renew a certificate";
    private static final String REPLACE = "Replace the CA";

    @Test
    void renewsCertificateAndAuthorityWithoutRestart() throws IOException {
        Page page = Page.read("operating/tls.md");
        assertThat(page.headings()).containsExactly(RENEW, REPLACE);
        try (var cluster = PageCluster.securedWithHostNames("tls-page")) {
            PackagedMachine host = SecurityPage.follow(cluster);

            String old =
                    host.output("openssl x509 -in /etc/odradek/node.pem -noout -serial").strip();

            issueCertificates(host);
            host.follow(page.blocks(RENEW));

            assertThat(host.output("served")).startsWith("serial=").doesNotContain(old);
            assertThat(host.output("kafka-topics.sh $admin --list")).contains("orders");

            host.run("mv /etc/odradek/node.pem.old /etc/odradek/node.pem");
            host.await("served", old);

            replaceAuthority(page, cluster);
        }
    }

    private static void issueCertificates(PackagedMachine host) throws IOException {
        host.follow(Page.read("operating/security.md").blocks(PageCluster.CERTIFICATES));
    }

    private static void replaceAuthority(Page page, PageCluster cluster) throws IOException {
        List<String> steps = page.blocks(REPLACE);
        cluster.machine(1).run(steps.get(0));
        for (int id = 1; id <= 3; id++) {
            cluster.machine(id).run(steps.get(1));
        }
        issueCertificates(cluster.machine(1));
        for (int id = 1; id <= 3; id++) {
            for (String block : page.blocks(RENEW)) {
                cluster.machine(id).run(block.replace("kafka-1", "kafka-" + id));
            }
        }
        for (int id = 1; id <= 3; id++) {
            cluster.machine(id).run(steps.get(2));
        }

        // The nodes that keep running must open and accept new connections.
        PackagedMachine first = cluster.machine(1);
        first.restart();
        first.run(
                """
                kafka-topics.sh $admin --create --topic later --replica-assignment 1:2:3,2:3:1,3:1:2 --config min.insync.replicas=3
                seq 9 | kafka-console-producer.sh $admin --topic later --sync --command-property batch.size=0 # prints nothing
                kafka-topics.sh $admin --describe --under-replicated-partitions # repeat until it prints nothing
                kafka-metadata-quorum.sh $admin describe --status # repeat until MaxFollowerLag is 0
                """);
    }
}

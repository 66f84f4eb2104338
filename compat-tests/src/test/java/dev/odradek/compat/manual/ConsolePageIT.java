package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/console.md`.
@Tag("long")
class ConsolePageIT {
    private static final String TOKENS = "Log in without a password";
    private static final String VIEWER = "Add a read-only user";
    private static final String STATUS = "curl -s -o /dev/null -w '%{http_code}' ";

    @Test
    void opensLocallyWithoutLogin() throws IOException {
        Page page = Page.read("operating/console.md");
        try (var host = PackagedMachine.standalone("console-page-local")) {
            host.configure(page.blocks("Open the console locally", "properties").getFirst());
            host.restart();
            host.awaitHttp();
            host.run("kafka-topics.sh --bootstrap-server kafka-1:9092 --create --topic orders");

            for (String path : List.of("/", "/console", "/console/")) {
                assertThat(
                                host.output(
                                        "curl -fsSL -H Accept:text/html http://127.0.0.1:9404"
                                                + path))
                        .contains("<html");
            }
            host.await("curl -fsS http://127.0.0.1:9404/console/api/topics", "orders");
        }
    }

    @Test
    void servesReadOnlyUserOverHttps() throws IOException {
        Page page =
                Page.read("operating/console.md")
                        .expecting("--max-life-time-period", "prints \"HMAC\"");
        assertThat(page.headings()).containsExactly(TOKENS, VIEWER);
        try (var cluster = PageCluster.securedWithHostNames("console-page")) {
            String tokens = page.blocks(TOKENS, "properties").getFirst();
            PackagedMachine host = SecurityPage.follow(cluster, tokens);
            host.configure(page.blocks("Open it to other machines", "properties").getFirst());
            host.restart();
            host.awaitHttp();

            host.follow(page.blocks(TOKENS));
            host.follow(page.blocks(VIEWER));

            String https = STATUS + "--cacert /etc/odradek/ca.pem https://kafka-1:9404";
            assertThat(host.output(https + " -L -H Accept:text/html")).isEqualTo("200");
            assertThat(host.output(https + "/console/api/topics")).isEqualTo("401");
            assertThat(host.output(https + "/metrics -u shop:shop-secret")).isEqualTo("403");
            assertThat(host.output(STATUS + "http://kafka-1:9404/console/api/topics"))
                    .isEqualTo("403");
            host.run(
                    """
                    sed s/admin/viewer/g /etc/odradek/admin.properties >/etc/odradek/viewer.properties
                    viewer="--bootstrap-server kafka-1:9092 --command-config /etc/odradek/viewer.properties"
                    kafka-topics.sh $viewer --list   # prints "orders"
                    kafka-topics.sh $viewer --delete --topic orders   # prints "AuthorizationException"
                    """);
        }
    }
}

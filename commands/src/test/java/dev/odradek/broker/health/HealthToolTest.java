package dev.odradek.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.RunningNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealthToolTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    @TempDir private Path directory;

    private int run(int port, String... options) {
        var args = new ArrayList<>(List.of("--bootstrap-server", "127.0.0.1:" + port));
        args.addAll(List.of(options));
        output.reset();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        return HealthTool.run(args, stream, stream);
    }

    private String printed() {
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void archiveHasConfigsAndLogsButNoSecret() throws Exception {
        Path logs = Files.createDirectory(directory.resolve("logs"));
        Files.writeString(
                logs.resolve("server.log"),
                "[2027-01-09 10:00:00,000] INFO Fetching https://user:top-secret@registry/x or https://user:top-secret/1@registry (dev.odradek.A)");
        Files.writeString(logs.resolve("kafka-request.log"), "top-secret");
        Path archive = directory.resolve("report.zip");
        try (var node =
                new RunningNode(directory)
                        .with("ssl.keystore.password", "top-secret")
                        .with(
                                "sasl.oauthbearer.token.endpoint.url",
                                "https://idp/token?client_secret=top-secret")
                        .with("sasl.kerberos.kinit.cmd", "/bin/login top-secret")
                        .with("plugin.setting", "top-secret")
                        .format()
                        .start()) {
            int port = node.port("PLAINTEXT");
            run(port, "--json", "--archive", archive.toString(), "--logs", logs.toString());
            assertThat(printed())
                    .contains("\"clusterId\":\"" + RunningNode.CLUSTER_ID, "\"unchecked\":[]");

            assertThat(run(port, "--archive", archive.toString())).isEqualTo(3);
            assertThat(printed()).contains("must be a new file");
        }

        assertThat(Files.getPosixFilePermissions(archive))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        var text = new StringBuilder();
        try (var zip = new ZipFile(archive.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                text.append(
                        new String(
                                zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(text)
                .contains(
                        "node.id=1",
                        "listeners=PLAINTEXT://",
                        "endpoint.url=https://idp/",
                        "ssl.keystore.password=[hidden]",
                        "https://[hidden]@registry")
                .doesNotContain("top-secret");
    }

    @Test
    void deniedRequestIsNotTakenForHealth() throws Exception {
        try (var node =
                        new RunningNode(directory)
                                .with(
                                        "authorizer.class.name",
                                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                                .with("allow.everyone.if.no.acl.found", "true")
                                .format()
                                .start();
                var admin =
                        Admin.create(
                                Map.of(
                                        "bootstrap.servers",
                                        "127.0.0.1:" + node.port("PLAINTEXT")))) {
            var cluster =
                    new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
            var entry =
                    new AccessControlEntry(
                            "User:ANONYMOUS",
                            "*",
                            AclOperation.CLUSTER_ACTION,
                            AclPermissionType.ALLOW);
            admin.createAcls(List.of(new AclBinding(cluster, entry))).all().get();

            assertThat(run(node.port("PLAINTEXT"))).isEqualTo(3);
            assertThat(printed()).contains("UNKNOWN: Broker 1 denies the request");
        }
    }

    @Test
    void stoppedClusterIsUnknown() throws Exception {
        int port;
        try (var node = new RunningNode(directory).format().start()) {
            port = node.port("PLAINTEXT");
        }

        assertThat(run(port, "--json")).isEqualTo(3);
        assertThat(printed()).contains("\"status\":\"UNKNOWN\"", "No broker responds");
    }
}

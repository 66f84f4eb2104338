package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Requirement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node whose private key cannot leave a PKCS #11 token, here one of SoftHSM.
@Tag("long")
class Pkcs11IT {
    private static final Path LIBRARY = Path.of("/usr/lib/softhsm/libsofthsm2.so");
    private static final Path SOFTHSM = Path.of("/usr/bin/softhsm2-util");
    private static final String PIN = "secret";

    @Test
    void servesWithAKeyInAToken() throws Exception {
        if (!Files.exists(LIBRARY) || !Files.isExecutable(SOFTHSM)) {
            Requirement.missing("SoftHSM", "apt-get install softhsm2");
        }
        Path folder = Home.work().resolve("pkcs11-token");
        Certificates certificates = Certificates.make(folder, "node");
        Map<String, String> environment = createToken(folder, certificates.settings("node"));
        var settings = new HashMap<>(certificates.trust());
        settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL");
        settings.put("ssl.keystore.type", "PKCS11");
        settings.put("ssl.keystore.location", "/dev/null");
        settings.put("ssl.keystore.password", PIN);

        try (Node node = Node.create("pkcs11", settings)) {
            environment.forEach(node::environment);
            node.format(Kind.underTest()).start(Kind.underTest());

            for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
                var clients =
                        Clients.of(node.bootstrap())
                                .with(certificates.trust())
                                .with("security.protocol", "SSL")
                                .with("ssl.enabled.protocols", protocol);
                try (Admin admin = clients.admin()) {
                    assertThat(admin.describeCluster().clusterId().get())
                            .isEqualTo(Node.CLUSTER_ID);
                }
            }
        }
    }

    /// Imports the key store of `source` into a new token.
    ///
    /// @return the environment of a JVM that uses the token
    private static Map<String, String> createToken(Path folder, Map<String, String> source)
            throws Exception {
        Path tokens = Files.createDirectories(folder.resolve("tokens"));
        Path softHsm =
                Files.writeString(
                        folder.resolve("softhsm2.conf"), "directories.tokendir = " + tokens + "\n");
        Path provider =
                Files.writeString(
                        folder.resolve("pkcs11.conf"),
                        """
                        name = token
                        library = %s
                        slotListIndex = 0
                        attributes(*, CKO_PRIVATE_KEY, CKK_EC) = {
                          CKA_SENSITIVE = true
                          CKA_EXTRACTABLE = false
                        }
                        """
                                .formatted(LIBRARY));
        Path security =
                Files.writeString(
                        folder.resolve("java.security"),
                        "security.provider.12=SunPKCS11 " + provider);
        Map<String, String> environment =
                Map.of(
                        "SOFTHSM2_CONF",
                        softHsm.toString(),
                        "JAVA_TOOL_OPTIONS",
                        "-Djava.security.properties=" + security);
        run(
                folder,
                environment,
                SOFTHSM.toString(),
                "--init-token",
                "--free",
                "--label",
                "test",
                "--pin",
                PIN,
                "--so-pin",
                PIN);
        run(
                folder,
                environment,
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-importkeystore",
                "-srckeystore",
                String.valueOf(source.get("ssl.keystore.location")),
                "-srcstorepass",
                String.valueOf(source.get("ssl.keystore.password")),
                "-deststoretype",
                "PKCS11",
                "-destkeystore",
                "NONE",
                "-deststorepass",
                PIN);
        return environment;
    }

    private static void run(Path folder, Map<String, String> environment, String... command) {
        Child.Ended ended = Child.run(folder, environment, List.of(command));
        assertThat(ended.status()).as(ended.toString()).isZero();
    }
}

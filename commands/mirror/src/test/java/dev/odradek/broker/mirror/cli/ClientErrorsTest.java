package dev.odradek.broker.mirror.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ClientTerms;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.net.ClientNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.plugin.Plugins;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A client's settings are applied as those of a listener, which no error may reveal.
class ClientErrorsTest {
    private static final String PLAIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ssl.truststore.location=absent                                | ssl.truststore.location=absent cannot be used: the file does not exist
                    ssl.truststore.location=STORE & ssl.truststore.password=wrong | cannot be used: ssl.truststore.password is incorrect
                    ssl.truststore.location=STORE & ssl.truststore.type=PEM       | ssl.truststore.location=
                    ssl.truststore.location=STORE & ssl.truststore.type=P12       | ssl.truststore.type=P12 cannot be used:
                    ssl.truststore.certificates=text                              | cannot be used: it requires ssl.truststore.type=PEM
                    ssl.keystore.location=STORE                                   | ssl.keystore.password must also be set
                    ssl.provider=absent                                           | ssl.provider=absent cannot be used:
                    ssl.enabled.protocols=TLSv9                                   | ssl.enabled.protocols=
                    security.protocol=TLS                                         | configuration security.protocol: must be
                    sasl.jaas.config=<plain> username=a password=b                | configuration sasl.jaas.config: it does not end with a semicolon
                    sasl.jaas.config=a.B & sasl.mechanism=SCRAM-SHA-512           | configuration sasl.jaas.config: it has no control flag
                    sasl.jaas.config=<plain>;                                     | no username and password for authentication with PLAIN: add
                    sasl.mechanism=GSSAPI                                         | sasl.kerberos.service.name for sasl.mechanism=GSSAPI: set it
                    """)
    void namesOnlyClientSettings(String mistakes, String message, @TempDir Path directory)
            throws Exception {
        Path file = directory.resolve("store.p12");
        try (var out = Files.newOutputStream(file)) {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.store(out, "secret".toCharArray());
        }
        var settings =
                new HashMap<>(
                        Map.of(
                                "security.protocol", "SASL_SSL",
                                "sasl.mechanism", "PLAIN",
                                "sasl.jaas.config", PLAIN + " username=a password=b;"));
        for (String mistake : mistakes.split(" & ", -1)) {
            String[] parts = mistake.split("=", 2);
            settings.put(
                    parts[0], parts[1].replace("STORE", file.toString()).replace("<plain>", PLAIN));
        }

        try (ClientNetwork network = network()) {
            assertThatThrownBy(() -> network.channels(settings))
                    .isInstanceOfSatisfying(
                            InvalidSettingException.class,
                            error ->
                                    assertThat(error.line())
                                            .contains(message)
                                            .doesNotContainPattern(
                                                    "(?i)listener|internal_client|\\bnodes?\\b"));
        }
    }

    /// The errors of OAuth say "this node", but its library is not on this module's class path.
    @Test
    void callsTheProcessAClient() {
        assertThat(ClientTerms.reword("this node needs it")).isEqualTo("this client needs it");
    }

    private static ClientNetwork network() throws BindFailedException {
        Clock clock = Clock.system();
        var tasks =
                new ThreadTasks(
                        clock,
                        (_, bug) -> {
                            throw new AssertionError(bug);
                        });
        return new ClientNetwork(
                new NodeEnvironment(
                        clock, tasks, new HandleCache(new RealDisk(), 1), new SecureRandom()),
                new Plugins());
    }
}

package dev.odradek.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Kdc;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The distribution's librdkafka exchanges records after authenticating with each of its SASL
/// mechanisms. With `-Dodradek.compat.kind=KAFKA`, the node runs Kafka 3.9.
class OldLibrdkafkaIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final String SECURED = "SECURED";
    private static final String PREFIX = "listener.name.secured.";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";
    private static final int DAY = 86_400;

    private static Kdc kdc;
    private static Path keyTab;
    private static Node node;

    private static SaslLogin alice(String mechanism) {
        return new SaslLogin(mechanism, "alice", "alice-secret");
    }

    @BeforeAll
    static void start() {
        ForeignClient.KCAT.require();
        kdc = Kdc.start("old-librdkafka-kdc");
        keyTab = kdc.add("alice", DAY);
        var settings = new HashMap<String, String>();
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURED:SASL_PLAINTEXT");
        settings.put(
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,GSSAPI,OAUTHBEARER");
        SaslLogin plain = alice("PLAIN");
        settings.put(plain.setting(SECURED), plain.jaas(Map.of("user_alice", plain.password())));
        var format = new ArrayList<>(List.of("--standalone"));
        for (SaslLogin scram : List.of(alice("SCRAM-SHA-256"), alice("SCRAM-SHA-512"))) {
            settings.put(scram.setting(SECURED), scram.jaas(Map.of()));
            format.addAll(scram.addScram());
        }
        String service = "kafka/" + Kdc.host();
        settings.put("sasl.kerberos.service.name", "kafka");
        settings.put(
                PREFIX + "gssapi.sasl.jaas.config",
                "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s\";"
                        .formatted(kdc.add(service, DAY), service));
        settings.put(
                PREFIX + "oauthbearer.sasl.jaas.config",
                OAUTH + "OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=node;");
        settings.put(
                PREFIX + "oauthbearer.sasl.server.callback.handler.class",
                OAUTH + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler");
        node = Node.create("old-librdkafka", settings);
        if (KIND == Node.Kind.KAFKA) {
            KafkaRelease.LAST_OF_3.installOn(node);
        }
        node.environment("JAVA_TOOL_OPTIONS", "-Djava.security.krb5.conf=" + kdc.configuration())
                .format(KIND, format)
                .start(KIND);
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
        if (kdc != null) {
            kdc.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void authenticatesWithPassword(String mechanism) throws IOException {
        exchange(mechanism, alice(mechanism).kcat());

        if (KIND == Node.Kind.ODRADEK && mechanism.startsWith("SCRAM") && repeatsNonce()) {
            String line =
                    "Old client \"%s\" (User:alice, 127.0.0.1) sent a repeated SCRAM nonce"
                            .formatted(mechanism);
            Await.until(line, () -> node.process().output().contains(line));
        }
    }

    /// Whether the version is below 2.6.1, as that of Debian 12.
    private static boolean repeatsNonce() {
        String version = Child.run(node.directory(), Map.of(), List.of("kcat", "-V")).out();
        return Pattern.compile("librdkafka ([01]\\.|2\\.[0-5]\\.|2\\.6\\.0)")
                .matcher(version)
                .find();
    }

    @Test
    void authenticatesWithKerberos() throws IOException {
        exchange(
                "GSSAPI",
                options(
                        "GSSAPI",
                        "sasl.kerberos.principal=alice",
                        "sasl.kerberos.keytab=" + keyTab));
    }

    @Test
    void authenticatesWithToken() throws IOException {
        exchange(
                "OAUTHBEARER",
                options(
                        "OAUTHBEARER",
                        "enable.sasl.oauthbearer.unsecure.jwt=true",
                        "sasl.oauthbearer.config=principal=alice"));
    }

    private static List<String> options(String mechanism, String... settings) {
        var options =
                new ArrayList<>(
                        List.of(
                                "-X",
                                "security.protocol=SASL_PLAINTEXT",
                                "-X",
                                "sasl.mechanisms=" + mechanism));
        for (String setting : settings) {
            options.addAll(List.of("-X", setting));
        }
        return options;
    }

    /// @param name that of the topic and the client
    private static void exchange(String name, List<String> options) throws IOException {
        new Topics(node.bootstrap()).create(name, 1, Map.of());
        Path records = Files.writeString(node.directory().resolve(name + ".txt"), "one\ntwo\n");

        kcat(name, options, "-P", "-X", "message.timeout.ms=30000", "-l", records.toString());

        assertThat(kcat(name, options, "-C", "-q", "-c", "2").lines())
                .containsExactly("one", "two");
    }

    private static String kcat(String name, List<String> options, String... arguments) {
        var command = new ArrayList<>(List.of("kcat", "-b", node.bootstrap(SECURED), "-t", name));
        command.addAll(List.of("-X", "client.id=" + name));
        command.addAll(options);
        command.addAll(List.of(arguments));
        Child.Ended ended = Child.run(node.directory(), kdc.environment(), command);
        assertThat(ended.status()).as("the status of %s", ended).isZero();
        return ended.out();
    }
}

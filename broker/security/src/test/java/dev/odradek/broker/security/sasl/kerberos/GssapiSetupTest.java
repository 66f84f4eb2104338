package dev.odradek.broker.security.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests GSSAPI configuration errors that are detected before any KDC is contacted.
class GssapiSetupTest {
    private static final String CONF = "java.security.krb5.conf";
    private static final String SERVICE = "sasl.kerberos.service.name";
    private static final String RULES = "sasl.kerberos.principal.to.local.rules";
    private static final String LISTENERS = "listener.name.clients.";

    @TempDir private Path folder;
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, String> settings = new HashMap<>(Map.of(SERVICE, "kafka"));

    @BeforeEach
    void knowNoKdc() throws IOException {
        Path conf = folder.resolve("krb5.conf");
        Files.writeString(conf, "[libdefaults]\ndefault_realm = HOME\ndns_lookup_kdc = false\n");
        System.setProperty(CONF, conf.toString());
        options.putAll(
                Map.of(
                        "useKeyTab",
                        "true",
                        "storeKey",
                        "true",
                        "isInitiator",
                        "false",
                        "keyTab",
                        folder.resolve("node.keytab").toString(),
                        "principal",
                        "kafka/node1@HOME"));
    }

    @AfterEach
    void forget() {
        System.clearProperty(CONF);
    }

    private AbstractThrowableAssert<?, ? extends Throwable> refusal() {
        Map<String, String> all = new HashMap<>(settings);
        all.put("process.roles", "broker,controller");
        all.put("node.id", "1");
        all.put("controller.quorum.voters", "1@localhost:9093");
        all.put("listeners", "CLIENTS://localhost:9092,CONTROLLER://localhost:9093");
        all.put("inter.broker.listener.name", "CLIENTS");
        all.put("controller.listener.names", "CONTROLLER");
        all.put("listener.security.protocol.map", "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        var clock = new SimClock();
        var random = new Random(1);
        var setup =
                new GssapiSetup(
                        BrokerConfig.of(all),
                        new RealDisk(),
                        clock,
                        new SimTasks(clock, random),
                        random);
        var entry = new JaasEntry(JaasEntry.Module.KERBEROS, options);
        return assertThatThrownBy(
                        () -> {
                            setup.rules("CLIENTS");
                            setup.server("CLIENTS", List.of(entry));
                        })
                .isInstanceOf(InvalidSettingException.class);
    }

    @Test
    void aServiceNeedsOneName() {
        settings.remove(SERVICE);
        refusal()
                .hasMessageContaining("Missing configuration " + SERVICE)
                .hasMessageContaining("Listener CLIENTS")
                .hasMessageContaining("kafka/host@REALM");

        settings.put(LISTENERS + SERVICE, "kafka");
        options.put("serviceName", "broker");
        refusal()
                .hasMessageContaining(
                        "Invalid value kafka for configuration " + LISTENERS + SERVICE)
                .hasMessageContaining("serviceName=broker; remove one of them");
    }

    @Test
    void aWrongRuleIsNamed() {
        settings.put(RULES, "DEFAULT,RULE:[1:$1");
        refusal()
                .hasMessageContaining("Invalid value DEFAULT,RULE:[1:$1 for configuration " + RULES)
                .hasMessageContaining("the rule RULE:[1:$1 is missing ]");
    }

    @Test
    void aMissingKeyTabIsNamed() {
        refusal()
                .hasMessageContaining("Listener CLIENTS with GSSAPI failed to log in to Kerberos")
                .hasMessageContaining("as kafka/node1@HOME")
                .hasMessageContaining("the keytab " + folder.resolve("node.keytab") + " does not exist")
                .hasMessageContaining("correct the keyTab option");
    }

    @Test
    void aKeyTabNeedsTheKeyOfThePrincipal() throws IOException {
        // The keytab contains only the format version and no key.
        Files.write(folder.resolve("node.keytab"), new byte[] {5, 2});
        refusal().hasMessageContaining("a keyTab that contains its key");

        // As an initiator, the node would contact the KDC if the keytab had a key.
        options.remove("isInitiator");
        refusal()
                .hasMessageContaining("node.keytab has no key for kafka/node1@HOME")
                .hasMessageContaining("add the key with ktadd");
    }

    @Test
    void aLoginModuleNeedsASource() {
        options.keySet().removeAll(List.of("useKeyTab", "storeKey", "keyTab", "isInitiator"));
        refusal().hasMessageContaining("neither useKeyTab=true nor useTicketCache=true: add one");

        options.put("useTicketCache", "true");
        options.put("ticketCache", folder.resolve("cache").toString());
        refusal().hasMessageContaining("cache has no valid ticket: obtain one with kinit");
    }

    @Test
    void theConfigurationOfKerberosMustBeThere() throws IOException {
        System.setProperty(CONF, folder.resolve("none.conf").toString());
        refusal()
                .hasMessageContaining("The Kerberos configuration file " + folder.resolve("none.conf") + " does not exist")
                .hasMessageContaining("correct the system property " + CONF);

        System.setProperty(CONF, Files.createDirectory(folder.resolve("folder")).toString());
        refusal()
                .hasMessageContaining("Failed to read the Kerberos configuration file " + folder.resolve("folder"))
                .hasMessageContaining("make it readable by the user that runs this node");
    }
}

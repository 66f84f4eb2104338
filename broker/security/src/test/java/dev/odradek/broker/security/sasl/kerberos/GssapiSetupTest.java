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
    private static final String LISTENER_PREFIX = "listener.name.clients.";

    @TempDir private Path directory;
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, String> settings = new HashMap<>(Map.of(SERVICE, "kafka"));

    @BeforeEach
    void configureRealmWithoutKdc() throws IOException {
        Path conf = directory.resolve("krb5.conf");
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
                        directory.resolve("node.keytab").toString(),
                        "principal",
                        "kafka/node1@HOME"));
    }

    @AfterEach
    void clearSystemProperty() {
        System.clearProperty(CONF);
    }

    private AbstractThrowableAssert<?, ? extends Throwable> assertSetupFails() {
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
    void rejectsMissingOrConflictingServiceName() {
        settings.remove(SERVICE);
        assertSetupFails()
                .hasMessageContaining("Missing configuration " + SERVICE)
                .hasMessageContaining("Listener CLIENTS")
                .hasMessageContaining("kafka/host@REALM");

        settings.put(LISTENER_PREFIX + SERVICE, "kafka");
        options.put("serviceName", "broker");
        assertSetupFails()
                .hasMessageContaining(
                        "Invalid value kafka for configuration " + LISTENER_PREFIX + SERVICE)
                .hasMessageContaining("conflicts with serviceName=broker");
    }

    @Test
    void errorNamesInvalidRule() {
        settings.put(RULES, "DEFAULT,RULE:[1:$1");
        assertSetupFails()
                .hasMessageContaining("Invalid value DEFAULT,RULE:[1:$1 for configuration " + RULES)
                .hasMessageContaining("the rule RULE:[1:$1 is missing ]");
    }

    @Test
    void errorNamesMissingKeytab() {
        assertSetupFails()
                .hasMessageContaining("Listener CLIENTS with GSSAPI failed to log in to Kerberos")
                .hasMessageContaining("as kafka/node1@HOME")
                .hasMessageContaining(
                        "the keytab " + directory.resolve("node.keytab") + " does not exist")
                .hasMessageContaining("correct the keyTab option");
    }

    @Test
    void rejectsKeytabWithoutKeyForPrincipal() throws IOException {
        // The keytab contains only the format version and no key.
        Files.write(directory.resolve("node.keytab"), new byte[] {5, 2});
        assertSetupFails().hasMessageContaining("a keyTab that contains its key");

        // As an initiator, the node would contact the KDC if the keytab had a key.
        options.remove("isInitiator");
        assertSetupFails()
                .hasMessageContaining("node.keytab has no key for kafka/node1@HOME")
                .hasMessageContaining("add the key with ktadd");
    }

    @Test
    void loginModuleRequiresKeytabOrTicketCache() {
        options.keySet().removeAll(List.of("useKeyTab", "storeKey", "keyTab", "isInitiator"));
        assertSetupFails()
                .hasMessageContaining("neither useKeyTab=true nor useTicketCache=true: add one");

        options.put("useTicketCache", "true");
        options.put("ticketCache", directory.resolve("cache").toString());
        assertSetupFails().hasMessageContaining("cache has no valid ticket: obtain one with kinit");
    }

    @Test
    void rejectsMissingOrUnreadableKerberosConfig() throws IOException {
        System.setProperty(CONF, directory.resolve("none.conf").toString());
        assertSetupFails()
                .hasMessageContaining(
                        "The Kerberos configuration file "
                                + directory.resolve("none.conf")
                                + " does not exist")
                .hasMessageContaining("correct the system property " + CONF);

        System.setProperty(CONF, Files.createDirectory(directory.resolve("folder")).toString());
        assertSetupFails()
                .hasMessageContaining(
                        "Failed to read the Kerberos configuration file "
                                + directory.resolve("folder"))
                .hasMessageContaining("make it readable by the user that runs this node");
    }
}

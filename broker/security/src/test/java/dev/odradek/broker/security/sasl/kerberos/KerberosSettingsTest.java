package dev.odradek.broker.security.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import javax.security.auth.kerberos.KerberosTicket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Shows what the Kerberos settings do, with the JDK's login module on a ticket cache. A script
/// takes the place of `kinit`, and renewals run in virtual time.
class KerberosSettingsTest {
    private static final String CONF = "java.security.krb5.conf";

    /// The real `kinit` runs if its setting is ignored. It takes the text before the colon for an
    /// unknown cache type, and fails before it looks for a KDC.
    private static final String CACHE = "test:cache";

    /// Its `nextDouble` always returns 0.5.
    private static final RandomGenerator HALF = () -> Long.MIN_VALUE;

    // The JDK checks tickets against the system clock.
    private final Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final Instant end = start.plusSeconds(10_000);
    private final Instant renewedEnd = end.plusSeconds(100_000);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final Map<String, String> settings =
            new HashMap<>(Map.of("sasl.kerberos.service.name", "kafka"));

    @TempDir private Path directory;

    @BeforeEach
    void configureRealmWithoutKdc() throws IOException {
        String conf =
                "[libdefaults]\ndefault_realm = HOME\ndns_lookup_kdc = false\n"
                        + "dns_canonicalize_hostname = false\n";
        System.setProperty(
                CONF, Files.writeString(directory.resolve("krb5.conf"), conf).toString());
        clock.skewWallMs(start.toEpochMilli() - SimClock.WALL_START_MS);
    }

    @AfterEach
    void clearSystemProperty() {
        System.clearProperty(CONF);
    }

    private GssapiClient logIn() throws IOException {
        Path cache = Files.write(directory.resolve(CACHE), TestTickets.cache(start, end));
        var entry =
                new JaasEntry(
                        JaasEntry.Module.KERBEROS,
                        Map.of(
                                "useTicketCache",
                                "true",
                                "ticketCache",
                                cache.toString(),
                                "refreshKrb5Config",
                                "true"));
        var setup = new GssapiSetup(SaslNode.config(settings), new RealDisk(), clock, tasks, HALF);
        return (GssapiClient) setup.client(SaslNode.LISTENER, List.of(entry));
    }

    /// By default, the renewal is due after 0.8 + 0.05 / 2 of the ticket's 10,000 seconds.
    @ParameterizedTest
    @CsvSource({
        "sasl.kerberos.ticket.renew.window.factor, 0.5, 5250",
        "sasl.kerberos.ticket.renew.jitter, 0.2, 9000",
        "sasl.kerberos.min.time.before.relogin, 9500000, 9500"
    })
    void renewsTicketWithKinitAtConfiguredTime(String setting, String value, long dueSeconds)
            throws IOException {
        Files.write(directory.resolve(CACHE + ".renewed"), TestTickets.cache(start, renewedEnd));
        Path kinit =
                Files.writeString(
                        directory.resolve("kinit"),
                        "#!/bin/sh\ncp \"$KRB5CCNAME.renewed\" \"$KRB5CCNAME\"\n");
        Files.setPosixFilePermissions(kinit, PosixFilePermissions.fromString("rwx------"));
        settings.put("sasl.kerberos.kinit.cmd", kinit.toString());
        settings.put(setting, value);
        KerberosLogin login = logIn().login();

        tasks.runForMs((dueSeconds - 1) * 1_000);
        assertThat(expiries(login)).containsExactly(end);

        tasks.runForMs(2_000);
        assertThat(expiries(login)).containsExactly(renewedEnd);
    }

    private static List<Instant> expiries(KerberosLogin login) {
        return login.subject().getPrivateCredentials(KerberosTicket.class).stream()
                .map(ticket -> ticket.getEndTime().toInstant())
                .toList();
    }

    @Test
    void presentsTicketOfNamedService() throws IOException {
        settings.put("sasl.kerberos.service.name", "broker");
        GssapiClient client = logIn();
        KerberosTicket usual = TestTickets.forService("kafka", "localhost", start, end);
        KerberosTicket named = TestTickets.forService("broker", "localhost", start, end);
        client.login().subject().getPrivateCredentials().addAll(List.of(usual, named));

        assertThat(client.begin("localhost").next(new byte[0]))
                .isInstanceOfSatisfying(
                        PeerAuthenticator.Step.Send.class,
                        sent -> assertThat(sent.token()).containsSequence(named.getEncoded()));
    }
}

package dev.odradek.broker.security.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Random;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the timing of ticket renewal, in virtual time.
class KerberosLoginTest {
    private static final KerberosPrincipal NODE = new KerberosPrincipal("kafka/node1@HOME");
    private static final KerberosPrincipal KDC = new KerberosPrincipal("krbtgt/HOME@HOME");
    private static final int DES = 1;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));

    /// Simulates a KDC, or a ticket cache that returns the same ticket until it is renewed.
    private final class Tickets implements KerberosLogin.Source {
        private final List<Long> loginTimesSeconds = new ArrayList<>();
        private final long lifeMs;
        private boolean isDown;
        private boolean isCache;
        private @Nullable Subject cached;

        Tickets(long lifeMs) {
            this.lifeMs = lifeMs;
        }

        @Override
        public Subject login() throws IOException {
            loginTimesSeconds.add((clock.wallMs() - SimClock.WALL_START_MS) / 1000);
            if (isDown) {
                throw new IOException("no KDC is reachable");
            }
            if (cached != null && isCache) {
                return cached;
            }
            var start = new Date(clock.wallMs());
            var subject = new Subject();
            subject.getPrincipals().add(NODE);
            subject.getPrivateCredentials()
                    .add(
                            new KerberosTicket(
                                    new byte[1],
                                    NODE,
                                    KDC,
                                    new byte[8],
                                    DES,
                                    null,
                                    start,
                                    start,
                                    new Date(clock.wallMs() + lifeMs),
                                    null,
                                    null));
            cached = subject;
            return subject;
        }

        @Override
        public @Nullable String renewCache() {
            return isCache ? "kinit -R failed: KDC can't fulfill requested option" : null;
        }
    }

    private KerberosLogin login(Tickets tickets, long minIntervalMs) throws IOException {
        return new KerberosLogin(
                tickets,
                new KerberosRenewal(0.8, 0, minIntervalMs),
                tasks.queue("kerberos-ticket", 1),
                clock,
                new Random(1));
    }

    @Test
    void renewsTicketBeforeExpiry() throws IOException {
        var tickets = new Tickets(1_000_000);
        KerberosLogin login = login(tickets, 60_000);
        Subject first = login.subject();

        tasks.runForMs(1_700_000);

        assertThat(tickets.loginTimesSeconds).containsExactly(0L, 800L, 1600L);
        assertThat(login.subject()).isNotSameAs(first);
        assertThat(login.principal()).isEqualTo("kafka/node1@HOME");
        assertThat(login.hasTicket()).isTrue();
        assertThat(login.hasKey()).isFalse();
    }

    @Test
    void honorsMinimumReloginIntervalUnlessTicketWouldExpire() throws IOException {
        var shortInterval = new Tickets(100_000);
        login(shortInterval, 90_000);
        var longInterval = new Tickets(100_000);
        login(longInterval, 120_000);

        tasks.runForMs(99_000);

        assertThat(shortInterval.loginTimesSeconds).containsExactly(0L, 90L);
        assertThat(longInterval.loginTimesSeconds).containsExactly(0L, 80L);
    }

    /// Retries continue after the ticket expires, so the node needs no restart once the KDC is
    /// back.
    @Test
    void retriesFailedRenewalUntilSuccess() throws IOException {
        var tickets = new Tickets(100_000);
        KerberosLogin login = login(tickets, 1000);
        Subject first = login.subject();
        tickets.isDown = true;

        tasks.runForMs(120_000);
        assertThat(tickets.loginTimesSeconds).containsExactly(0L, 80L, 90L, 110L);
        assertThat(login.subject()).isSameAs(first);

        tickets.isDown = false;
        tasks.runForMs(40_000);
        assertThat(tickets.loginTimesSeconds).containsExactly(0L, 80L, 90L, 110L, 150L);
        assertThat(login.subject()).isNotSameAs(first);
    }

    @Test
    void unchangedTicketCacheDoesNotCountAsRenewal() throws IOException {
        var tickets = new Tickets(100_000);
        tickets.isCache = true;
        KerberosLogin login = login(tickets, 1000);
        Subject first = login.subject();

        tasks.runForMs(85_000);
        assertThat(login.subject()).isSameAs(first);

        // An operator runs kinit.
        tickets.cached = null;
        tasks.runForMs(10_000);
        assertThat(login.subject()).isNotSameAs(first);
    }
}

package dev.odradek.broker.security.sasl.kerberos;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Principal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.Random;
import javax.security.auth.Subject;
import org.example.UserLogins;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GssapiServerTest {
    private static final class NoTickets implements KerberosLogin.Source {
        @Override
        public Subject login() {
            return new Subject();
        }

        @Override
        public @Nullable String renewCache() {
            return null;
        }
    }

    @Test
    void exposesUnderlyingSaslServerToPlugins() throws IOException {
        var clock = new SimClock();
        var random = new Random(1);
        var login =
                new KerberosLogin(
                        new NoTickets(),
                        new KerberosRenewal(0.8, 0, 1),
                        new SimTasks(clock, random).queue("kerberos-ticket", 1),
                        clock,
                        random);
        var tickets = new UserLogins.Tickets();
        Security.insertProviderAt(tickets, 1);
        try {
            ServerExchange exchange = new GssapiServer(login::subject, "kafka/node1@HOME").begin();
            var outcome = exchange.next("ann@HOME".getBytes(StandardCharsets.UTF_8));

            assertThat(((ServerExchange.Accepted) outcome).principal())
                    .isEqualTo(new Principal("User", "ann@HOME"));
            assertThat(requireNonNull(exchange.saslServer()).getAuthorizationID())
                    .isEqualTo("ann@HOME");
            int before = UserLogins.Tickets.disposed;
            exchange.dispose();
            assertThat(UserLogins.Tickets.disposed).isEqualTo(before + 1);
        } finally {
            Security.removeProvider(tickets.getName());
        }
    }
}

package dev.odradek.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.net.InetAddress;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ConsoleSessionsTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("10.0.0.7");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ConsoleSessions sessions = new ConsoleSessions(clock, new Random(1));

    private ConsoleUser user() {
        return new ConsoleUser(
                new ConnectionState(
                        "http", "CLIENTS", ListenerRole.BROKER, CLIENT, tasks.queue("loop", 10)),
                clock);
    }

    @Test
    void sessionExpiresWhenIdleOrAfterLifetime() {
        ConsoleUser user = user();
        String token = sessions.begin(user);
        long halfMs = ConsoleSessions.IDLE_MS / 2;
        for (long passedMs = 0; passedMs < ConsoleSessions.LIFETIME_MS; passedMs += halfMs) {
            assertThat(sessions.find(token, CLIENT)).isSameAs(user);
            tasks.runForMs(halfMs);
        }
        tasks.runForMs(1);
        assertThat(sessions.find(token, CLIENT)).isNull();
        tasks.runForMs(1);
        assertThat(user.connection().isOpen()).isFalse();

        String unused = sessions.begin(user());
        tasks.runForMs(ConsoleSessions.IDLE_MS + 1);
        assertThat(sessions.find(unused, CLIENT)).isNull();
    }

    @Test
    void sessionIsInvalidFromOtherAddressOrAfterLogout() {
        String token = sessions.begin(user());
        assertThat(sessions.find(token, InetAddress.ofLiteral("10.0.0.8"))).isNull();
        assertThat(sessions.find(token + "x", CLIENT)).isNull();
        assertThat(sessions.find(token, CLIENT)).isNotNull();
        sessions.end(token);
        assertThat(sessions.find(token, CLIENT)).isNull();
    }

    @Test
    void evictsLeastRecentlyUsedSessionAtLimit() {
        String first = sessions.begin(user());
        String second = sessions.begin(user());
        for (int i = 2; i < ConsoleSessions.SESSIONS_MAX; i++) {
            sessions.begin(user());
        }
        assertThat(sessions.find(first, CLIENT)).isNotNull();
        sessions.begin(user());
        assertThat(sessions.find(first, CLIENT)).isNotNull();
        assertThat(sessions.find(second, CLIENT)).isNull();
    }
}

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

class SessionsTest {
    private static final InetAddress CLIENT = InetAddress.ofLiteral("10.0.0.7");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ConsoleSessions sessions = new ConsoleSessions(clock, new Random(1));

    private ConsoleUser visitor() {
        return new ConsoleUser(
                new ConnectionState(
                        "http", "CLIENTS", ListenerRole.BROKER, CLIENT, tasks.queue("loop", 10)),
                clock);
    }

    @Test
    void aSessionEndsWithoutUseAndAfterItsTime() {
        ConsoleUser visitor = visitor();
        String token = sessions.begin(visitor);
        long halfMs = ConsoleSessions.IDLE_MS / 2;
        for (long passedMs = 0; passedMs < ConsoleSessions.LIFETIME_MS; passedMs += halfMs) {
            assertThat(sessions.find(token, CLIENT)).isSameAs(visitor);
            tasks.runForMs(halfMs);
        }
        tasks.runForMs(1);
        assertThat(sessions.find(token, CLIENT)).isNull();
        tasks.runForMs(1);
        assertThat(visitor.connection().isOpen()).isFalse();

        String unused = sessions.begin(visitor());
        tasks.runForMs(ConsoleSessions.IDLE_MS + 1);
        assertThat(sessions.find(unused, CLIENT)).isNull();
    }

    @Test
    void aSessionIsWorthNothingElsewhereOrAfterItsEnd() {
        String token = sessions.begin(visitor());
        assertThat(sessions.find(token, InetAddress.ofLiteral("10.0.0.8"))).isNull();
        assertThat(sessions.find(token + "x", CLIENT)).isNull();
        assertThat(sessions.find(token, CLIENT)).isNotNull();
        sessions.end(token);
        assertThat(sessions.find(token, CLIENT)).isNull();
    }

    @Test
    void ofTooManyTheLongestUnusedOneEnds() {
        String first = sessions.begin(visitor());
        String second = sessions.begin(visitor());
        for (int i = 2; i < ConsoleSessions.SESSIONS_MAX; i++) {
            sessions.begin(visitor());
        }
        assertThat(sessions.find(first, CLIENT)).isNotNull();
        sessions.begin(visitor());
        assertThat(sessions.find(first, CLIENT)).isNotNull();
        assertThat(sessions.find(second, CLIENT)).isNull();
    }
}

package dev.odradek.broker.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.sasl.scram.ScramServer;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Principal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PasswordLoginTest {
    private static final ScramMechanism SHA = ScramMechanism.SHA_256;
    private static final Principal ALICE = new Principal("User", "alice");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ConnectionState connection =
            new TestConnection(tasks, ListenerRole.BROKER).state();
    private final Map<String, ScramCredential> users = new HashMap<>();
    private boolean isKnownToPlugin = true;
    private int pluginCalls;

    private List<PasswordLogin> logins(String name, ServerMechanism mechanism, long reauthMs) {
        var offer = new SaslListener.EnabledMechanism(mechanism, reauthMs, tasks.pool("login", 1));
        return PasswordLogin.of(
                new SaslListener(Map.of(name, offer), 1000, 0, true, _ -> {}, clock),
                key -> users.get(key.user()),
                new Random(1));
    }

    private PasswordLogin scram(long reauthMs) {
        var server =
                new ScramServer(
                        SHA, users::get, ScramServer.NO_TOKENS, "cluster", new Random(1), false);
        return logins(SHA.mechanismName(), server, reauthMs).getFirst();
    }

    /// Returns a login that simulates PLAIN with a custom callback handler.
    private PasswordLogin plugin(long expiresMs) {
        ServerExchange exchange =
                _ -> {
                    pluginCalls++;
                    return isKnownToPlugin
                            ? new ServerExchange.Accepted(new byte[0], ALICE, expiresMs)
                            : new ServerExchange.Rejected(null, "unknown");
                };
        return logins("PLAIN", () -> exchange, 0).getFirst();
    }

    private void setPassword(String user, String password) {
        byte[] salt = "salt".getBytes(StandardCharsets.UTF_8);
        users.put(user, SHA.credential(salt, SHA.saltedPassword(password, salt, 4096), 4096));
    }

    private VerifiedCredential verified(PasswordLogin login, String user, String password) {
        return (VerifiedCredential) login.authenticate(connection, user, password);
    }

    private void assertRejected(PasswordLogin login, String user, String password) {
        assertThat(login.authenticate(connection, user, password))
                .isInstanceOf(LoginResult.Rejected.class);
    }

    @Test
    void verifiesPlainPasswords() {
        var entry = new JaasEntry(JaasEntry.Module.PLAIN, Map.of("user_alice", "a:b"));
        PasswordLogin plain = logins("PLAIN", new PlainServer(List.of(entry)), 0).getFirst();

        assertThat(verified(plain, "alice", "a:b").principal()).isEqualTo(ALICE);
        assertRejected(plain, "alice", "pencil");
        assertRejected(plain, "alice\0a:b", "x");
        assertRejected(plain, "", "");
    }

    @Test
    void verifiesScramPasswords() {
        setPassword("jörg", "pencil");

        assertThat(verified(scram(0), "jörg", "pencil").principal())
                .isEqualTo(new Principal("User", "jörg"));
        assertRejected(scram(0), "jörg", "a:b");
        assertRejected(scram(0), "alice", "pencil");
        assertRejected(scram(0), "", "");
    }

    @Test
    void otherMechanismsOfferNoPasswordLogin() {
        assertThat(logins("OAUTHBEARER", () -> _ -> new ServerExchange.Rejected(null, ""), 0))
                .isEmpty();
    }

    @Test
    void isInvalidatedByPasswordChangeOrUserDeletion() {
        setPassword("alice", "old");
        VerifiedCredential old = verified(scram(0), "alice", "old");
        setPassword("bob", "other");
        assertThat(old.revalidate()).isTrue();

        setPassword("alice", "new");
        assertThat(old.isInvalid()).isTrue();

        VerifiedCredential current = verified(scram(0), "alice", "new");
        users.remove("alice");
        assertThat(current.isInvalid()).isTrue();
    }

    @Test
    void expiresAfterConnectionsMaxReauthMs() {
        setPassword("alice", "secret");
        VerifiedCredential password = verified(scram(5_000), "alice", "secret");
        tasks.runForMs(5_000);
        assertThat(password.revalidate()).isTrue();

        tasks.runForMs(1);

        assertThat(password.revalidate()).isFalse();
    }

    @Test
    void expiresWithTokenUsedAsPassword() {
        VerifiedCredential token = verified(plugin(clock.wallMs() + 300), "alice", "token");
        assertThat(token.isInvalid()).isFalse();

        tasks.runForMs(301);

        assertThat(token.isInvalid()).isTrue();
    }

    @Test
    void isInvalidatedWhenPluginRejectsPassword() {
        VerifiedCredential password =
                verified(plugin(ServerExchange.Accepted.NEVER), "alice", "secret");
        tasks.runForMs(VerifiedCredential.RECHECK_MS);
        assertThat(password.revalidate()).isTrue();
        assertThat(password.revalidate()).isTrue();
        assertThat(pluginCalls).isEqualTo(2);

        isKnownToPlugin = false;
        tasks.runForMs(VerifiedCredential.RECHECK_MS);
        assertThat(password.revalidate()).isFalse();

        isKnownToPlugin = true;
        tasks.runForMs(VerifiedCredential.RECHECK_MS);
        assertThat(password.revalidate()).isFalse();
    }
}

package dev.odradek.broker.security.sasl.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.oauth.TokenProvider.Response;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jose4j.base64url.Base64Url;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the refresh of the node's own token according to the `sasl.login.*` settings, in virtual
/// time.
class RefreshingTokenTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> options =
            new HashMap<>(Map.of("clientId", "node", "clientSecret", "secret"));
    private final List<Long> requestsMs = new CopyOnWriteArrayList<>();
    private volatile boolean isDown;
    private volatile long lifetimeSeconds = 1000;
    private TokenProvider provider;

    @BeforeEach
    void startProvider() {
        provider = new TokenProvider(_ -> respond());
        System.setProperty(SaslNode.ALLOWED_URLS, provider.url());
        settings.put("sasl.oauthbearer.token.endpoint.url", provider.url());
        settings.put("sasl.login.refresh.window.jitter", "0");
    }

    @AfterEach
    void stopProvider() {
        provider.close();
        System.clearProperty(SaslNode.ALLOWED_URLS);
    }

    private Response respond() {
        requestsMs.add(clock.wallMs() - SimClock.WALL_START_MS);
        long now = clock.wallMs() / 1000;
        String claims = "{\"iat\":" + now + ",\"exp\":" + (now + lifetimeSeconds) + "}";
        return isDown
                ? new Response(503, "down")
                : Response.token("e30." + Base64Url.encode(claims.getBytes(UTF_8)) + ".");
    }

    private ClientMechanism client() {
        return new OAuthSetup(
                        SaslNode.config(settings),
                        SaslNode.LISTENER,
                        List.of(new JaasEntry(JaasEntry.Module.OAUTHBEARER, options)),
                        new RealDisk(),
                        clock,
                        tasks.queue("issuer-keys", 10))
                .client(new Random(1));
    }

    private static Step authenticate(ClientMechanism client) {
        return client.begin("localhost").next(new byte[0]);
    }

    @ParameterizedTest
    @CsvSource({
        // factor, minimum period, buffer, lifetime, expected refresh; in seconds
        "0.8, 60, 300, 10000, 8000",
        "0.5, 60, 300, 1000, 500",
        "0.8, 60, 300, 1000, 700",
        "0.8, 60, 100, 1000, 800",
        "0.5, 600, 300, 1000, 600",
        "0.8, 60, 300, 100, 80"
    })
    void refreshesInTheBackground(
            String factor, String period, String buffer, long lifetime, long expected) {
        settings.put("sasl.login.refresh.window.factor", factor);
        settings.put("sasl.login.refresh.min.period.seconds", period);
        settings.put("sasl.login.refresh.buffer.seconds", buffer);
        lifetimeSeconds = lifetime;
        ClientMechanism client = client();

        authenticate(client);
        tasks.runForMs(lifetime * 1000 - 1);
        authenticate(client);

        assertThat(requestsMs).containsExactly(0L, expected * 1000);
    }

    @Test
    void jitterDelaysTheRefresh() {
        settings.put("sasl.login.refresh.window.factor", "0.5");
        settings.put("sasl.login.refresh.window.jitter", "0.1");

        authenticate(client());
        tasks.runForMs(600_000);

        assertThat(requestsMs.getLast()).isStrictlyBetween(500_000L, 600_000L);
    }

    @Test
    void retriesWithExponentialBackoff() {
        settings.put("sasl.login.retry.backoff.ms", "500");
        settings.put("sasl.login.retry.backoff.max.ms", "1500");
        isDown = true;
        ClientMechanism client = client();

        for (int i = 0; i < 32; i++) {
            assertThat(authenticate(client))
                    .isInstanceOfSatisfying(
                            Step.Fail.class, step -> assertThat(step.reason()).contains("503"));
            tasks.runForMs(100);
        }
        isDown = false;
        tasks.runForMs(60_000);

        assertThat(authenticate(client)).isInstanceOf(Step.Send.class);
        assertThat(requestsMs).containsExactly(0L, 500L, 1500L, 3000L, 4500L);
    }

    @Test
    void usesTheOldTokenUntilItExpires() {
        lifetimeSeconds = 100;
        ClientMechanism client = client();
        authenticate(client);
        isDown = true;

        tasks.runForMs(99_000);
        assertThat(authenticate(client)).isInstanceOf(Step.Send.class);

        tasks.runForMs(1_000);
        assertThat(authenticate(client)).isInstanceOf(Step.Fail.class);
    }

    @Test
    void sendsExtensions() throws Exception {
        options.put("extension_cluster", "east 1");

        byte[] message = ((Step.Send) authenticate(client())).token();

        assertThat(new OAuthBearerClientInitialResponse(message).extensions().map())
                .isEqualTo(Map.of("cluster", "east 1"));
    }

    @ParameterizedTest
    @CsvSource({"extension_auth, a", "extension_a1, a", "extension_a, ä"})
    void refusesToStartWithInvalidExtension(String option, String value) {
        options.put(option, value);

        assertThatThrownBy(this::client)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(option);
    }
}

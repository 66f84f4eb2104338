package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `odradek.http.console.anonymous=everyone`.
class AnonymousConsoleTest extends SecuredNodeFixture {
    private static final String SETTING = "odradek.http.console.anonymous";

    /// With this header, the request does not count as local.
    private static final String REMOTE = "X-Forwarded-For: 192.0.2.1";

    private final CapturedLog warnings =
            new CapturedLog("dev.odradek.broker.console.AnonymousSetting", Level.WARNING);

    @BeforeEach
    void openToEveryone() {
        node.with(SETTING, "everyone").with("authorizer.class.name", "");
    }

    @AfterEach
    void releaseLog() {
        warnings.close();
    }

    @Test
    void errorNamesTheSetting() throws Exception {
        node.with(SETTING, "auto");
        start("PLAINTEXT");

        assertThat(get(PLAIN, TOPICS, REMOTE).text()).contains(" 401 ", SETTING + "=everyone");
        assertThat(get(PLAIN, ME, REMOTE).text())
                .contains("\"loginMethods\":[]", "KAFKA_ODRADEK_HTTP_CONSOLE_ANONYMOUS");
        assertThat(get(PLAIN, ME).text()).contains("\"openToEveryone\":false");
        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void servesOtherAddressesButNotOtherSites() throws Exception {
        node.with("odradek.http.allowed.hosts", "kafka.example.org");
        start("PLAINTEXT");

        assertThat(warnings.lines()).singleElement().asString().contains("needs no login");
        assertThat(get(PLAIN, ME, REMOTE).text()).contains("\"openToEveryone\":true");
        assertThat(get(PLAIN, TOPICS, "Host: 192.0.2.7:9404").status()).isEqualTo(200);
        assertThat(get(PLAIN, TOPICS, "Host: kafka.example.org").status()).isEqualTo(200);

        assertThat(get(PLAIN, TOPICS, "Host: other.example").status()).isEqualTo(403);
        assertThat(get(PLAIN, TOPICS, "Host: other.example", TLS_PROXY).text())
                .as("a rebound name that claims HTTPS")
                .contains(" 401 ", "odradek.http.allowed.hosts");
        assertThat(get(PLAIN, TOPICS, "X-Forwarded-Host: other.example").status()).isEqualTo(401);
        assertThat(get(PLAIN, TOPICS, "Origin: http://other.example").status()).isEqualTo(403);
        assertThat(get(PLAIN, TOPICS, "Sec-Fetch-Site: cross-site").status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "SASL_PLAINTEXT, '', listener CLIENTS authenticates its clients",
        "PLAINTEXT, org.apache.kafka.metadata.authorizer.StandardAuthorizer, has an authorizer"
    })
    void hasNoEffectOnSecuredBroker(String protocol, String authorizer, String reason)
            throws Exception {
        node.with("authorizer.class.name", authorizer);
        start(protocol);

        assertThat(warnings.lines()).singleElement().asString().contains("has no effect", reason);
        assertThat(get(PLAIN, TOPICS, REMOTE).status()).isEqualTo(401);
        assertThat(get(PLAIN, TOPICS).status()).isEqualTo(401);
        assertThat(get(PLAIN, ME, REMOTE).text()).contains("has no effect", reason);
    }

    @Test
    void losesEffectWhenListenerStartsToAuthenticate() throws Exception {
        start("SSL");
        assertThat(get(PLAIN, TOPICS, REMOTE).status()).isEqualTo(200);

        update("ssl.client.auth", "required");

        RunningCluster.await(
                "a login is required", () -> get(PLAIN, TOPICS, REMOTE).status() == 401);
    }
}

package dev.odradek.compat.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A local instance of npm's `oidc-provider`. It has the clients `orders` and `stranger`, whose
/// tokens have a different audience. The secret of each is its name followed by `-secret`. The
/// client `nodes` authenticates with signed assertions instead.
public final class OidcProvider implements AutoCloseable {
    /// The audience of the tokens of `orders`.
    public static final String AUDIENCE = "kafka";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NEW_KEYS = "new keys\n";
    private static final Pattern ACCESS_TOKEN = Pattern.compile("\"access_token\":\"([^\"]+)");

    private final int port;
    private final Path nodesKey;
    private final Child process;
    private int rotations;

    private OidcProvider(int port, Path nodesKey, Child process) {
        this.port = port;
        this.nodesKey = nodesKey;
        this.process = process;
    }

    /// Starts the provider, or skips the test if it is not installed.
    ///
    /// @param directory the directory for its output
    public static OidcProvider start(Path directory) {
        NodeJs.require("oidc-provider");
        int port = Ports.free();
        Path nodesKey = directory.resolve("nodes.pem").toAbsolutePath();
        Child process =
                Child.start(
                        directory,
                        "oidc-provider",
                        Map.of("CLIENTS", NodeJs.folder().toString()),
                        List.of(
                                NodeJs.binary().toString(),
                                ForeignClient.resource("oidc-provider.mjs"),
                                Integer.toString(port),
                                nodesKey.toString()));
        process.awaitOutput("the provider to listen", out -> out.contains("listening"), TIMEOUT);
        return new OidcProvider(port, nodesKey, process);
    }

    public String issuer() {
        return "http://127.0.0.1:" + port;
    }

    /// Returns the URL of the token endpoint.
    public String tokenUrl() {
        return issuer() + "/token";
    }

    /// Returns a new access token of the client.
    public String token(String client) throws IOException, InterruptedException {
        byte[] credentials = (client + ":" + client + "-secret").getBytes(StandardCharsets.UTF_8);
        var request =
                HttpRequest.newBuilder(URI.create(tokenUrl()))
                        .timeout(TIMEOUT)
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(credentials))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString("grant_type=client_credentials"));
        try (var http = HttpClient.newHttpClient()) {
            String body = http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
            return ACCESS_TOKEN
                    .matcher(body)
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new IOException("The provider issued no token: " + body))
                    .group(1);
        }
    }

    /// Returns the settings with which a listener accepts the tokens of `orders`.
    ///
    /// @param prefix `listener.name.<listener>.oauthbearer.sasl.`
    public Map<String, String> validatorSettings(String prefix) {
        String kafka = "org.apache.kafka.common.security.oauthbearer.";
        return Map.of(
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                prefix + "jaas.config",
                kafka + "OAuthBearerLoginModule required;",
                prefix + "server.callback.handler.class",
                kafka + "OAuthBearerValidatorCallbackHandler",
                prefix + "oauthbearer.jwks.endpoint.url",
                keysUrl(),
                prefix + "oauthbearer.expected.audience",
                AUDIENCE,
                prefix + "oauthbearer.expected.issuer",
                issuer());
    }

    /// Returns the URL of the JWKS endpoint.
    public String keysUrl() {
        return issuer() + "/jwks";
    }

    /// Returns the PEM file with the private key of the client `nodes`.
    public Path nodesKey() {
        return nodesKey;
    }

    /// Rotates the signing key and discards the old one.
    public void changeKeys() {
        process.type("change keys");
        int count = ++rotations;
        process.awaitOutput("new keys", out -> out.split(NEW_KEYS, -1).length > count, TIMEOUT);
    }

    @Override
    public void close() {
        process.close();
    }
}

package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A local instance of npm's `oidc-provider`. It has the clients `orders` and `stranger`, whose
/// tokens have a different audience. The secret of each is its name followed by `-secret`. The
/// client `nodes` authenticates with signed assertions instead.
public final class OidcProvider implements AutoCloseable {
    /// The audience of the tokens of `orders`.
    public static final String AUDIENCE = "kafka";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NEW_KEYS = "new keys\n";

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

package dev.odradek.broker.kubernetes;

import dev.odradek.base.json.Json;
import dev.odradek.broker.security.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Copies a label of a Kubernetes node to a file. The downward API exposes no labels of nodes, and
/// the image has no other HTTPS client that verifies certificates.
public final class NodeLabelTool {
    private static final int TIMEOUT_MS = 30_000;
    private static final int RESPONSE_BYTES_MAX = 2 << 20;
    private static final String METADATA_ONLY =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

    private NodeLabelTool() {}

    /// Exits with status 1 and a one-line error on failure. The kubelet then runs it again.
    ///
    /// @param args the directory with a service account's `token` and `ca.crt`, the name of the
    ///   node, the label, and the file to write
    public static void main(String[] args) {
        String host = System.getenv("KUBERNETES_SERVICE_HOST");
        String port = System.getenv("KUBERNETES_SERVICE_PORT");
        if (args.length != 4 || host == null || port == null) {
            System.err.println(
                    "Usage, in a pod: NodeLabelTool <credentials> <node> <label> <file>");
            System.exit(1);
            return;
        }
        try {
            String path = "/api/v1/nodes/" + args[1];
            var node = new URI("https", null, host, Integer.parseInt(port), path, null, null);
            Files.writeString(Path.of(args[3]), label(get(node, Path.of(args[0])), args[2]));
        } catch (IOException | GeneralSecurityException | URISyntaxException e) {
            System.err.printf(
                    "Failed to read the label %s of the Kubernetes node %s: %s%n",
                    args[2], args[1], e.getMessage());
            System.exit(1);
        }
    }

    /// Returns a label's value in the JSON text of a node.
    ///
    /// @throws IOException if the text is malformed, or the label is missing or empty
    static String label(String node, String name) throws IOException {
        try {
            if (Json.object(node).get("metadata") instanceof Map<?, ?> metadata
                    && metadata.get("labels") instanceof Map<?, ?> labels
                    && labels.get(name) instanceof String value
                    && !value.isEmpty()) {
                return value;
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the API server's response is not a JSON object", e);
        }
        throw new IOException("the node has no such label; add it, or change rack.label");
    }

    private static String get(URI node, Path credentials)
            throws IOException, GeneralSecurityException {
        var connection = (HttpsURLConnection) node.toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(trusting(credentials.resolve("ca.crt")).getSocketFactory());
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", METADATA_ONLY);
        connection.setRequestProperty(
                "Authorization",
                "Bearer " + Files.readString(credentials.resolve("token")).strip());
        if (connection.getResponseCode() != HttpsURLConnection.HTTP_OK) {
            throw new IOException(
                    "the API server returned status "
                            + connection.getResponseCode()
                            + "; check that the pod's service account may get nodes");
        }
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    private static SSLContext trusting(Path authorities)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate certificate : Pem.certificates(Files.readString(authorities))) {
            store.setCertificateEntry("ca-" + store.size(), certificate);
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}

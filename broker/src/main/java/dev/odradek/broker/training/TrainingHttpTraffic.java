package dev.odradek.broker.training;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Sends the requests that Prometheus, a health check and a browser send to a node's HTTP port. It
/// uses no HTTP client library, because every startup would then load that library's classes.
final class TrainingHttpTraffic {
    private static final int TIMEOUT_MS = 10_000;
    private static final String SUCCESS = "HTTP/1.1 200";
    private static final List<String> PATHS =
            List.of(
                    "/health/ready",
                    "/metrics",
                    "/console/index.html",
                    "/console/api/me",
                    "/console/api/overview",
                    "/console/api/topics",
                    "/console/api/groups");

    private TrainingHttpTraffic() {}

    /// @param port a port on the loopback address
    static void send(int port) throws IOException {
        for (String path : PATHS) {
            read(port, path);
        }
    }

    private static void read(int port, String path) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            String request =
                    "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\n";
            // The first request keeps the connection alive, as real clients do.
            String requests = request + "\r\n" + request + "Connection: close\r\n\r\n";
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            var in = socket.getInputStream();
            var status = new String(in.readNBytes(SUCCESS.length()), StandardCharsets.US_ASCII);
            if (!status.equals(SUCCESS)) {
                throw new IOException("The request for " + path + " failed with " + status);
            }
            in.transferTo(OutputStream.nullOutputStream());
        }
    }
}

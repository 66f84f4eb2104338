package dev.odradek.benchmarks.work;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The duration and size of one Prometheus scrape. The content is discarded.
///
/// @param sizeBytes the size of the response body
record Scrape(double millis, long sizeBytes) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// Scrapes repeatedly over one connection.
    static final class Client implements AutoCloseable {
        private final HttpClient http = HttpClient.newHttpClient();
        private final HttpRequest request;

        /// @param port a port on the loopback address
        Client(int port) {
            request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                            .timeout(TIMEOUT)
                            .build();
        }

        /// @throws MeasurementRejectedException if the request fails or the status is not 200
        Scrape scrape() throws MeasurementRejectedException {
            var sizeBytes = new AtomicLong();
            long start = System.nanoTime();
            int status;
            try {
                status =
                        http.send(
                                        request,
                                        BodyHandlers.ofByteArrayConsumer(part ->
                                                part.ifPresent(bytes ->
                                                        sizeBytes.addAndGet(bytes.length))))
                                .statusCode();
            } catch (IOException e) {
                throw new MeasurementRejectedException(
                        "no response from " + request.uri() + ": " + e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MeasurementRejectedException("interrupted");
            }
            if (status != 200) {
                throw new MeasurementRejectedException(
                        request.uri() + " returned HTTP status " + status);
            }
            return new Scrape((System.nanoTime() - start) / 1e6, sizeBytes.get());
        }

        @Override
        public void close() {
            http.close();
        }
    }
}

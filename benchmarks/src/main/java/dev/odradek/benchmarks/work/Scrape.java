package dev.odradek.benchmarks.work;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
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
            send(
                    BodyHandlers.ofByteArrayConsumer(
                            part -> part.ifPresent(bytes -> sizeBytes.addAndGet(bytes.length))));
            return new Scrape((System.nanoTime() - start) / 1e6, sizeBytes.get());
        }

        /// Returns the value of a series without labels.
        double value(String series) throws MeasurementRejectedException {
            return send(BodyHandlers.ofString())
                    .lines()
                    .filter(line -> line.startsWith(series + " "))
                    .map(line -> Double.parseDouble(line.substring(series.length())))
                    .findFirst()
                    .orElseThrow(() -> new MeasurementRejectedException("no metric " + series));
        }

        private <T> T send(BodyHandler<T> body) throws MeasurementRejectedException {
            HttpResponse<T> response;
            try {
                response = http.send(request, body);
            } catch (IOException e) {
                throw new MeasurementRejectedException(
                        "no response from " + request.uri() + ": " + e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MeasurementRejectedException("interrupted");
            }
            if (response.statusCode() != 200) {
                throw new MeasurementRejectedException(
                        request.uri() + " returned HTTP status " + response.statusCode());
            }
            return response.body();
        }

        @Override
        public void close() {
            http.close();
        }
    }
}

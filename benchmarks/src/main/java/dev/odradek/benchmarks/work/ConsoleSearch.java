package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Spread;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.traffic.Latencies;
import dev.odradek.compat.traffic.TimedLoad;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Measures how long the console takes to search a topic, and the latency of producers with and
/// without a search. Kafka has no console, and so no figures.
///
/// The topic has uncompressed JSON records of 1,000 bytes, and is in the page cache. Only the
/// oldest record matches. The steps are requested one after another, as the console's page does.
///
/// @param megabytes the size of the topic
/// @param phase the minimum time for which each search is repeated
public record ConsoleSearch(String name, int megabytes, Duration phase) implements Stage {

    private static final int PARTITIONS = 12;
    private static final int RECORD_BYTES = 1_000;
    private static final TimedLoad.Plan LIVE =
            new TimedLoad.Plan("live", 1, 4, 1_000, RECORD_BYTES);
    private static final String NEEDLE = "refund-4711";
    private static final Pattern CURSOR = Pattern.compile("\"cursor\":(null|\"[^\"]+\")");
    private static final Pattern SCANNED = Pattern.compile("\"scannedRecords\":(\\d+)");

    private static final List<Query> QUERIES =
            List.of(
                    new Query("text", "\"text\":\"" + NEEDLE + "\""),
                    new Query("pattern", "\"text\":\"refund-[0-9]+\",\"regex\":true"),
                    new Query(
                            "pattern-without-text",
                            "\"text\":\"[a-z]{6}[+-][0-9]{4}\",\"regex\":true"));

    /// @param fields the JSON fields of the search's requests
    private record Query(String name, String fields) {}

    /// The numbers of the records that the producers sent during a phase.
    private record Interval(String name, int from, int to) {}

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        if (!peer.isOdradek()) {
            return;
        }
        progress.stepStarted(name);
        int port = Ports.free();
        long records = pace.scaled(megabytes, 1) * (1_000_000 / RECORD_BYTES);
        try (Node node =
                        peer.nodeWithMetrics("bench-" + peer.key(), port, Map.of())
                                .start(peer.kind());
                var broker = new MeasuredBroker(peer, round, pace, findings, node);
                var http = HttpClient.newHttpClient()) {
            var _ = broker.create("orders", PARTITIONS);
            var _ = broker.create(LIVE.topic(), LIVE.partitions());
            fill(node.bootstrap(), records);
            try (var producers = new TimedLoad(Clients.of(node.bootstrap()), LIVE)) {
                measure(broker, new Console(http, port, records), producers);
            }
        }
    }

    private void measure(MeasuredBroker broker, Console console, TimedLoad producers)
            throws MeasurementRejectedException {
        Duration length = broker.pace().scaled(phase, Duration.ofSeconds(1));
        producers.awaitSent(Math.toIntExact(length.toSeconds() * LIVE.recordsPerSecond()));
        int warm = producers.sent();
        MeasuredBroker.pause(length);
        var intervals = new ArrayList<>(List.of(new Interval("none", warm, producers.sent())));
        for (Query query : QUERIES) {
            int from = producers.sent();
            var seconds = new ArrayList<Double>();
            long endNanos = System.nanoTime() + length.toNanos();
            do {
                seconds.add(console.search(query.fields()));
            } while (System.nanoTime() < endNanos);
            intervals.add(new Interval(query.name(), from, producers.sent()));
            record(broker, query.name() + "-time", FigureUnit.SECONDS, Spread.of(seconds).median());
        }
        producers.finish();
        for (Interval each : intervals) {
            Latencies latencies = producers.latencies(each.from(), each.to());
            record(broker, each.name() + "-p99", FigureUnit.MILLIS, latencies.quantileMs(0.99));
            record(broker, each.name() + "-p999", FigureUnit.MILLIS, latencies.quantileMs(0.999));
        }
    }

    private void record(MeasuredBroker broker, String figure, FigureUnit unit, double value) {
        broker.recordDetail(name, figure, figure.replace('-', ' '), unit, value);
    }

    private static void fill(String bootstrap, long records) {
        var random = new Random(1);
        try (var producer = Clients.of(bootstrap).with("linger.ms", 20).textProducer()) {
            for (long i = 0; i < records; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "orders",
                                        "order-" + i,
                                        order(random, i == 0 ? NEEDLE : "paid")));
            }
        }
    }

    private static String order(Random random, String status) {
        var json = new StringBuilder("{\"status\":\"").append(status).append("\",\"items\":[");
        while (json.length() < RECORD_BYTES - 60) {
            json.append("{\"article\":\"").append(Long.toString(random.nextLong(1L << 50), 36));
            json.append("\",\"price\":").append(random.nextInt(100_000)).append("},");
        }
        json.append("null],\"note\":\"");
        return json.repeat('x', RECORD_BYTES - json.length() - 2).append("\"}").toString();
    }

    /// @param records the number of records that a search must scan
    private record Console(HttpClient client, int port, long records) {
        /// Returns the time of one complete search in seconds.
        double search(String query) throws MeasurementRejectedException {
            long startNanos = System.nanoTime();
            String cursor = "null";
            long scanned = 0;
            int matches = 0;
            do {
                String step =
                        post("{\"topic\":\"orders\",%s,\"cursor\":%s}".formatted(query, cursor));
                cursor = find(CURSOR, step);
                scanned += Long.parseLong(find(SCANNED, step));
                matches += step.contains(NEEDLE) ? 1 : 0;
            } while (!cursor.equals("null"));
            if (scanned != records || matches != 1) {
                throw new MeasurementRejectedException(
                        "a search scanned %d of %d records, with %d matches"
                                .formatted(scanned, records, matches));
            }
            return (System.nanoTime() - startNanos) / 1e9;
        }

        private String post(String body) {
            HttpRequest request =
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://127.0.0.1:"
                                                    + port
                                                    + "/console/api/records/search"))
                            .header("Content-Type", "application/json")
                            .header("X-Odradek-Console", "1")
                            .timeout(Duration.ofMinutes(1))
                            .POST(BodyPublishers.ofString(body))
                            .build();
            return client.sendAsync(request, BodyHandlers.ofString()).join().body();
        }
    }

    private static String find(Pattern field, String response) throws MeasurementRejectedException {
        Matcher matcher = field.matcher(response);
        if (!matcher.find()) {
            throw new MeasurementRejectedException("unexpected response to a search: " + response);
        }
        return matcher.group(1);
    }
}

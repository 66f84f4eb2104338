package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.PacedProducer.Records;
import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.wire.compress.Compression;
import java.util.HashMap;
import java.util.Map;

/// A Java producer (idempotent, acks=all) and a Java consumer at the log end, as a cross-check of
/// the raw-socket results. Request sizes are fixed: with the defaults, a faster broker receives
/// more and smaller requests for the same records, and so appears more expensive.
///
/// @param megabytesPerSecond the rate of record values
/// @param clientSettings additional client settings, such as those for another listener
public record StockClients(
        String name, double megabytesPerSecond, Map<String, String> clientSettings)
        implements Workload {
    static final Records RECORDS = new Records(1024, 0, Compression.NONE);

    private static final int PARTITIONS = 4;
    private static final String REQUEST_BYTES = Integer.toString(64 * 1024);

    /// Returns the settings that fix the size of the clients' requests.
    static Map<String, String> fixedRequests(MeasuredBroker broker) {
        Map<String, String> settings = new HashMap<>(broker.clientSettings());
        settings.put("linger.ms", "100");
        settings.put("batch.size", REQUEST_BYTES);
        settings.put("fetch.min.bytes", REQUEST_BYTES);
        return settings;
    }

    static double recordsPerSecond(double megabytesPerSecond) {
        return megabytesPerSecond * 1e6 / RECORDS.valueBytes();
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, PARTITIONS);
        Map<String, String> settings = fixedRequests(broker);
        settings.putAll(clientSettings);
        double perSecond = recordsPerSecond(megabytesPerSecond);
        try (var traffic = new StockTraffic(settings, name, RECORDS, 1)) {
            Settling.settle(broker, name, length -> traffic.send(perSecond, length));
            var window =
                    TrafficWindow.measure(broker, traffic, perSecond, broker.pace().measured());
            CommonFigures.perGigabyte(
                    broker,
                    name,
                    "broker CPU, produced and consumed",
                    window.used(),
                    window.records() * RECORDS.valueBytes() / 1e9);
            broker.checkRecords(topic, traffic.acknowledged());
        } finally {
            broker.delete(topic);
        }
    }
}

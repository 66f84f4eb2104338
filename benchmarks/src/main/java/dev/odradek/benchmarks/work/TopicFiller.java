package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.time.Duration;
import java.util.List;

/// Fills topics as fast as the broker accepts records.
final class TopicFiller {
    private static final Duration POLL = Duration.ofMillis(2);

    private TopicFiller() {}

    /// @param records the number of acknowledged records
    /// @param residentMib the broker's resident set size under load
    record Load(long records, double residentMib) {}

    /// Writes at least `bytes` of record batches.
    ///
    /// @throws MeasurementRejectedException if there was an error or a record is missing
    static Load fill(MeasuredBroker broker, Topic topic, Producers producers, long bytes)
            throws MeasurementRejectedException {
        var tally = new Tally();
        double residentMib;
        try (var loop = LoadLoop.ordinary()) {
            List<ProduceClient> clients = producers.connect(loop, tally, topic);
            Throughput.start(clients);
            while (tally.counts().bytes() < bytes && tally.errors() == null) {
                MeasuredBroker.pause(POLL);
            }
            residentMib = broker.process().residentMib();
            clients.forEach(client -> client.repeat(false));
            new LoadMeter(broker, loop, tally).finish();
        }
        broker.checkRecords(topic, tally.counts().records());
        return new Load(tally.counts().records(), residentMib);
    }
}

package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.FetchClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.List;
import java.util.stream.IntStream;

/// One consumer fetches many partitions, of which 1% receive records.
///
/// @param load the workload that writes to the first partitions of the topic
/// @param partitions the total number of partitions
/// @param minBytes the consumer's `fetch.min.bytes`
public record SparsePartitions(FixedRate load, int partitions, int minBytes) implements Workload {

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        int all = Math.toIntExact(broker.pace().scaled(partitions, 100));
        Topic topic = broker.create(name(), all);
        var active = topic.first(load.partitions());
        var produced = new Tally();
        var read = new Tally();
        LoadMeter.Reading reading;
        try (var loop = LoadLoop.realtime()) {
            List<ProduceClient> clients = load.producers().connect(loop, produced, active);
            var reader =
                    new FetchClient(
                            loop,
                            read,
                            topic,
                            IntStream.range(0, all).boxed().toList(),
                            minBytes,
                            (_, _, _) -> {});
            reader.repeat(true);
            reader.send(System.nanoTime());
            var meter = new LoadMeter(broker, loop, produced, List.of(read));
            meter.warmUpJit(clients);
            try (var schedule = new OpenLoop(clients, load.perSecond(active))) {
                reading = meter.measure(schedule);
            }
            meter.finish();
            reader.repeat(false);
        }
        broker.checkRecords(topic, produced.counts().records());
        CommonFigures.perRequest(broker, name(), reading);
        CommonFigures.latencies(broker, name(), "produce", reading.latencies());
        CommonFigures.lateness(broker, name(), reading.lateness());
        broker.delete(topic);
    }
}

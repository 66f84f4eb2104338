package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.List;

/// Produces at a fixed rate that every peer can sustain.
///
/// @param times multiplier of the standard measurement time
public record FixedRate(String name, Producers producers, int partitions, Rate rate, int times)
        implements Workload {

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, partitions);
        LoadMeter.Reading reading = produce(broker, topic);
        switch (rate) {
            case Rate.Requests _ -> CommonFigures.perRequest(broker, name, reading);
            case Rate.Megabytes _ -> CommonFigures.perGigabyte(broker, name, reading);
        }
        CommonFigures.latencies(broker, name, "produce", reading.latencies());
        CommonFigures.lateness(broker, name, reading.lateness());
        broker.delete(topic);
    }

    /// Runs the workload on a topic that may already contain records.
    LoadMeter.Reading produce(MeasuredBroker broker, Topic topic)
            throws MeasurementRejectedException {
        long before = broker.records(topic);
        double perSecond = perSecond(topic);
        var tally = new Tally();
        LoadMeter.Reading reading;
        try (var loop = LoadLoop.realtime()) {
            List<ProduceClient> clients = producers.connect(loop, tally, topic);
            var meter = new LoadMeter(broker, loop, tally);
            meter.warmUpJit(clients);
            try (var schedule = new OpenLoop(clients, perSecond)) {
                reading = meter.measure(schedule, broker.pace().measured().multipliedBy(times));
            }
            meter.finish();
        }
        broker.checkRecords(topic, before + tally.counts().records());
        return reading;
    }

    public FixedRate at(Rate other) {
        return new FixedRate(name, producers, partitions, other, times);
    }

    double perSecond(Topic topic) {
        return rate.requestsPerSecond(producers, topic);
    }
}

package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;

/// Measures the request rate with five requests in flight per connection, when each request waits
/// for something slower than the broker.
public record Pipelined(String name, Producers producers, int partitions) implements Workload {

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.create(name, partitions);
        LoadMeter.Reading reading =
                Throughput.produce(broker, topic, producers, LoadLoop.realtime());
        broker.recordFigure(
                name,
                "rate",
                "completed",
                FigureUnit.REQUESTS_PER_SECOND,
                reading.counts().completed() / reading.seconds());
        CommonFigures.perRequest(broker, name, reading);
        CommonFigures.latencies(broker, name, "produce", reading.latencies());
        broker.delete(topic);
    }
}

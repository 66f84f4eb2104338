package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;

/// Measures the request rate with five requests in flight per connection, when each request waits
/// for something slower than the broker.
public record Pipelined(String name, Producers producers, int partitions) implements Work {

    @Override
    public void run(MeasuredBroker broker) throws RefusedException {
        Topic topic = broker.create(name, partitions);
        LoadMeter.Reading reading =
                Throughput.produce(broker, topic, producers, LoadLoop.realtime());
        broker.found(
                name,
                "rate",
                "completed",
                FigureUnit.REQUESTS_PER_SECOND,
                reading.counts().answered() / reading.seconds());
        CommonFigures.perRequest(broker, name, reading);
        CommonFigures.latencies(broker, name, "produce", reading.latencies());
        broker.delete(topic);
    }
}

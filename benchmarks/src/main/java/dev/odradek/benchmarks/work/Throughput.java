package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;
import java.util.List;

/// Produces in a closed loop with five requests in flight per connection, like the Java producer.
public record Throughput(String name, Producers producers, int partitions) implements Workload {
    static final int MAX_IN_FLIGHT = 5;

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, partitions);
        LoadMeter.Reading reading = produce(broker, topic, producers, LoadLoop.ordinary());
        broker.recordFigure(
                name,
                "rate",
                "throughput",
                FigureUnit.MB_PER_SECOND,
                reading.counts().bytes() / 1e6 / reading.seconds());
        CommonFigures.perGigabyte(broker, name, reading);
        broker.recordDetail(
                name,
                "clients",
                "CPU of the generator",
                FigureUnit.CPU_SECONDS_PER_GB,
                reading.clientSeconds() / reading.gigabytes());
        broker.delete(topic);
    }

    /// Measures producers in a closed loop.
    ///
    /// @param loop the loop that reads the responses; closed by this method
    static LoadMeter.Reading produce(
            MeasuredBroker broker, Topic topic, Producers producers, LoadLoop loop)
            throws MeasurementRejectedException {
        var tally = new Tally();
        LoadMeter.Reading reading;
        try (loop) {
            List<ProduceClient> clients = producers.connect(loop, tally, topic);
            var meter = new LoadMeter(broker, loop, tally);
            start(clients);
            reading = meter.measure(null);
            clients.forEach(client -> client.repeat(false));
            meter.finish();
        }
        broker.checkRecords(topic, tally.counts().records());
        return reading;
    }

    static void start(List<ProduceClient> clients) {
        start(clients, MAX_IN_FLIGHT);
    }

    static void start(List<ProduceClient> clients, int inFlight) {
        for (ProduceClient client : clients) {
            client.repeat(true);
            for (int i = 0; i < inFlight; i++) {
                client.send(System.nanoTime());
            }
        }
    }
}

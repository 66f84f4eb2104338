package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.FetchClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/// Consumers at the log end while producers write at a fixed rate. Each consumer reads all
/// partitions. Delivery latency is measured from the time at which the batch was due to be sent.
///
/// @param load the produce workload, which must have one connection per partition
public record TailReaders(FixedRate load, int readers) implements Workload {

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        warmUpJit(broker);
        Topic topic = broker.createForLoad(name(), load.partitions());
        var produced = new Tally();
        var delivered = new Tally();
        var schedule = new AtomicReference<OpenLoop>();
        int recordsPerBatch = load.producers().shape().recordsPerBatch();
        LoadMeter.Reading reading;
        try (var loop = LoadLoop.realtime()) {
            List<ProduceClient> clients = load.producers().connect(loop, produced, topic);
            var tails =
                    new Tails(
                            loop,
                            topic,
                            (partition, offset, nanos) -> {
                                OpenLoop open = schedule.get();
                                if (open != null) {
                                    delivered.onLatency(
                                            open.dueNanos(partition, offset / recordsPerBatch),
                                            nanos);
                                }
                            });
            var meter = new LoadMeter(broker, loop, produced, tails.read);
            try (var open = new OpenLoop(clients, load.perSecond(topic))) {
                schedule.set(open);
                delivered.openWindow(open.dueNanos(0, 0) + broker.pace().warmUp().toNanos());
                reading = meter.measure(open);
                delivered.closeWindow(System.nanoTime());
            }
            meter.finish();
            tails.end();
        }
        broker.checkRecords(topic, produced.counts().records());
        CommonFigures.perGigabyte(
                broker,
                name(),
                "broker CPU, in and out",
                reading.cpuTime(),
                reading.gigabytes() + reading.deliveredBytes() / 1e9);
        CommonFigures.latencies(broker, name(), "delivery", delivered.latencies());
        CommonFigures.lateness(broker, name(), reading.lateness());
        broker.delete(topic);
    }

    /// Warms up on a separate topic, so that offsets in the measured topic still identify when each
    /// batch was due.
    private void warmUpJit(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name() + "-heat", load.partitions());
        var produced = new Tally();
        try (var loop = LoadLoop.realtime()) {
            List<ProduceClient> clients = load.producers().connect(loop, produced, topic);
            var tails = new Tails(loop, topic, (_, _, _) -> {});
            new LoadMeter(broker, loop, produced, tails.read).warmUpJit(clients);
            tails.end();
        }
        broker.delete(topic);
    }

    /// The consumers, which start fetching as soon as they are created.
    private final class Tails {
        private final List<Tally> read = new ArrayList<>();
        private final List<FetchClient> clients = new ArrayList<>();

        Tails(LoadLoop loop, Topic topic, FetchClient.Delivery delivery) {
            List<Integer> partitions = MeasuredBroker.partitions(topic);
            for (int reader = 0; reader < readers; reader++) {
                var mine = new Tally();
                read.add(mine);
                clients.add(new FetchClient(loop, mine, topic, partitions, 1, delivery));
            }
            for (FetchClient client : clients) {
                client.repeat(true);
                client.send(System.nanoTime());
            }
        }

        void end() {
            clients.forEach(client -> client.repeat(false));
        }
    }
}

package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.compat.link.DelayedNetwork;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/// Measures the `acks=all` latency of steady small records into one partition, in round trips.
public record DelayedLatency(Duration roundTrip) implements DelayedCluster.Load {
    static final RecordShape RECORD = RecordShape.plain(100, 1);

    private static final int PER_SECOND = 500;

    /// Each connection sends every 400 ms, so that no request waits for the one before it.
    private static final Producers PRODUCERS = new Producers(RECORD, 200, Producers.ALL);

    @Override
    public String name() {
        return "delay-latency-" + roundTrip.toMillis();
    }

    @Override
    public void run(MeasuredBroker broker, DelayedNetwork network)
            throws MeasurementRejectedException {
        network.roundTrip(roundTrip);
        Topic topic = broker.create(name(), 1);
        var tally = new Tally();
        try (var loop = LoadLoop.realtime()) {
            var meter = new LoadMeter(broker, loop, tally);
            List<ProduceClient> clients = PRODUCERS.connect(loop, tally, topic);
            // The schedule starts once the connections are accepted and the followers fetch.
            clients.forEach(client -> client.send(System.nanoTime()));
            meter.finish();
            tally.openWindow(System.nanoTime());
            try (var _ = new OpenLoop(clients, PER_SECOND)) {
                Settling.settle(
                        broker,
                        name(),
                        length -> {
                            MeasuredBroker.pause(length);
                            return length.toMillis();
                        });
                for (int i = 0; i < DelayedCluster.SAMPLES; i++) {
                    measureWindow(broker, tally);
                }
            }
            meter.finish();
            broker.checkReplicated(topic, tally.counts().records());
        } finally {
            broker.delete(topic);
        }
    }

    private void measureWindow(MeasuredBroker broker, Tally tally)
            throws MeasurementRejectedException {
        Histogram before = tally.latencies();
        MeasuredBroker.pause(broker.pace().measured());
        Histogram nanos = tally.latencies();
        nanos.subtract(before);
        if (nanos.getTotalCount() == 0) {
            throw new MeasurementRejectedException("no record of a window was acknowledged");
        }
        for (int percentile : List.of(50, 99)) {
            broker.recordFigure(
                    name(),
                    "p" + percentile,
                    "produce p" + percentile,
                    FigureUnit.ROUND_TRIPS,
                    (double) nanos.getValueAtPercentile(percentile) / roundTrip.toNanos());
        }
    }
}

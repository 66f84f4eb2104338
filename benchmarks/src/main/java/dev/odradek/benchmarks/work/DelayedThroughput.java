package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.link.DelayedNetwork;
import java.time.Duration;
import java.util.List;

/// Measures the `acks=all` throughput of one partition. Each connection has one request in flight,
/// because Kafka handles no more at a time.
public record DelayedThroughput(Duration roundTrip) implements DelayedCluster.Load {
    /// Four batches fill the default fetch size of 1 MiB, and all connections carry 66 MB.
    private static final Producers PRODUCERS =
            new Producers(RecordShape.plain(1024, 250), 256, Producers.ALL);

    private static final int CONNECTIONS_MIN = 16;
    private static final Duration QUEUE = Duration.ofMillis(500);
    private static final Duration POLL = Duration.ofMillis(2);

    /// Ends a window early, so that a fast link does not measure the disk that the nodes share.
    private static final long WINDOW_BYTES_MAX = 300_000_000;

    @Override
    public String name() {
        return "delay-throughput-" + roundTrip.toMillis();
    }

    @Override
    public void run(MeasuredBroker broker, DelayedNetwork network)
            throws MeasurementRejectedException {
        network.roundTrip(roundTrip);
        Topic topic = broker.createForLoad(name(), 1);
        var tally = new Tally();
        try (var loop = LoadLoop.ordinary()) {
            List<ProduceClient> clients = PRODUCERS.connect(loop, tally, topic);
            int active = rampUp(clients, tally, broker.pace().warmUp());
            awaitResponse(tally);
            for (int i = 0; i < DelayedCluster.SAMPLES; i++) {
                broker.recordFigure(
                        name(),
                        "rate",
                        "throughput",
                        FigureUnit.MB_PER_SECOND,
                        megabytesPerSecond(tally, broker.pace().measured()));
            }
            clients.forEach(client -> client.repeat(false));
            new LoadMeter(broker, loop, tally).finish();
            broker.checkReplicated(topic, tally.counts().records());
            broker.recordDetail(
                    name(),
                    "in-flight",
                    "in flight from the client",
                    FigureUnit.MIB,
                    (double) active * PRODUCERS.batchBytes(topic) / (1 << 20));
        } finally {
            broker.delete(topic);
        }
    }

    /// Starts connections until the requests in flight last for [#QUEUE], which is many round
    /// trips. A fixed number would either limit a fast peer or time out on a slow one.
    ///
    /// @return the number of started connections
    private static int rampUp(List<ProduceClient> clients, Tally tally, Duration warmUp) {
        int active = CONNECTIONS_MIN;
        Throughput.start(clients.subList(0, active), 1);
        // Followers may take a second to start fetching.
        awaitResponse(tally);
        for (long step = 0;
                step < warmUp.dividedBy(QUEUE) && tally.counts().bytes() < WINDOW_BYTES_MAX;
                step++) {
            long before = tally.counts().completed();
            MeasuredBroker.pause(QUEUE);
            int wanted = Math.clamp(tally.counts().completed() - before, active, clients.size());
            Throughput.start(clients.subList(active, wanted), 1);
            active = wanted;
        }
        return active;
    }

    private static double megabytesPerSecond(Tally tally, Duration window) {
        long start = System.nanoTime();
        long before = tally.counts().bytes();
        while (System.nanoTime() - start < window.toNanos()
                && tally.counts().bytes() - before < WINDOW_BYTES_MAX) {
            MeasuredBroker.pause(POLL);
        }
        // Responses arrive in bursts, one for each fetch, so a window spans whole fetches.
        awaitResponse(tally);
        return (tally.counts().bytes() - before) * 1e3 / (System.nanoTime() - start);
    }

    private static void awaitResponse(Tally tally) {
        long before = tally.counts().completed();
        Await.within(Duration.ofMinutes(1))
                .everyMs(POLL.toMillis())
                .until(
                        "a Produce response",
                        () -> tally.counts().completed() > before || tally.errors() != null);
    }
}

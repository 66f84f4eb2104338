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
import java.util.stream.IntStream;

/// Stops the last node, writes 100 KB to every partition, and measures the time from the node's
/// launch until it is in every ISR. The node leads nothing, so each restart does the same work.
/// Must be the last load of its cluster, because it leaves its topics behind.
public record DelayedCatchUp(Duration roundTrip, int partitions) implements DelayedCluster.Load {
    /// Several topics, so that polling the ISR of one costs the nodes little.
    private static final int TOPICS = 10;

    private static final int LEADERS = Replicated.NODES - 1;
    private static final int BATCHES_PER_PARTITION = 2;
    private static final Producers PRODUCERS =
            new Producers(RecordShape.plain(1000, 50), 5 * LEADERS, Producers.ALL);
    private static final Await.Wait WAIT = Await.within(Duration.ofMinutes(4)).everyMs(100);

    @Override
    public String name() {
        return "delay-catch-up-" + roundTrip.toMillis();
    }

    @Override
    public void run(MeasuredBroker broker, DelayedNetwork network)
            throws MeasurementRejectedException {
        // Only the restart has the delay, which shortens the preparation.
        network.roundTrip(Duration.ZERO);
        int perConnection =
                (int) broker.pace().scaled(partitions / TOPICS / PRODUCERS.connections(), 1);
        List<Topic> topics =
                IntStream.range(0, TOPICS)
                        .mapToObj(i ->
                                broker.create(
                                        name() + "-" + i,
                                        perConnection * PRODUCERS.connections(),
                                        LEADERS))
                        .toList();
        var tally = new Tally();
        try (var loop = LoadLoop.ordinary()) {
            var meter = new LoadMeter(broker, loop, tally);
            List<ProduceClient> clients =
                    topics.stream()
                            .flatMap(topic -> PRODUCERS.connect(loop, tally, topic).stream())
                            .toList();
            // Once these are acknowledged, the node has created all its logs.
            produce(clients, perConnection, meter);
            for (long i = 0; i < broker.pace().scaled(DelayedCluster.SAMPLES, 1); i++) {
                broker.lastNode().stop();
                awaitIsr(broker, topics, LEADERS);
                produce(clients, perConnection * BATCHES_PER_PARTITION, meter);
                network.roundTrip(roundTrip);
                measureRestart(broker, topics);
                network.roundTrip(Duration.ZERO);
            }
        }
    }

    private static void produce(List<ProduceClient> clients, int batchesEach, LoadMeter meter)
            throws MeasurementRejectedException {
        for (int i = 0; i < batchesEach; i++) {
            clients.forEach(client -> client.send(System.nanoTime()));
            meter.finish();
        }
    }

    private void measureRestart(MeasuredBroker broker, List<Topic> topics) {
        long launched = System.nanoTime();
        broker.lastNode().start(broker.peer().kind());
        long started = System.nanoTime();
        awaitIsr(broker, topics, Replicated.NODES);
        long inSync = System.nanoTime();
        broker.recordFigure(
                name(),
                "wall",
                "from launch until in every ISR",
                FigureUnit.SECONDS,
                (inSync - launched) / 1e9);
        broker.recordFigure(
                name(),
                "after-startup",
                "of which after startup",
                FigureUnit.SECONDS,
                (inSync - started) / 1e9);
    }

    private static void awaitIsr(MeasuredBroker broker, List<Topic> topics, int size) {
        for (Topic topic : topics) {
            WAIT.until(
                    size + " replicas in each ISR of " + topic.name(),
                    () -> broker.hasIsrSize(topic.name(), size));
        }
    }
}

package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.ElectionType;

/// Starts three combined nodes, and measures their CPU time during the first minute of a load. Then
/// restarts one after the other under that load. A client error rejects the measurement.
///
/// Each node has the same time slot, unless it needs longer, so that the percentiles of a fast and
/// a slow restart cover the same number of records.
public record RollingRestart(ClusterLoad load) implements Stage {
    private static final String FIRST_MINUTE = "first-minute";
    private static final Duration SLOT = Duration.ofSeconds(12);
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public List<String> parts() {
        return List.of(FIRST_MINUTE, name());
    }

    @Override
    public boolean warmsUpClients() {
        return true;
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress) {
        progress.stepStarted(FIRST_MINUTE);
        var shape = Shape.combined(Replicated.NODES);
        try (Cluster cluster = peer.cluster("bench-" + peer.key(), shape, Map.of(), port -> port);
                var broker = new MeasuredBroker(peer, round, pace, findings, cluster.start())) {
            broker.clientSettings(Map.of("bootstrap.servers", cluster.bootstrap()));
            Topic topic = load.createTopic(broker);
            try (StockTraffic traffic = load.startTraffic(broker)) {
                measureFirstMinute(broker, traffic);
                progress.stepStarted(name());
                measureRestarts(broker, traffic, cluster, topic);
            }
        }
    }

    private void measureFirstMinute(MeasuredBroker broker, StockTraffic traffic) {
        long _ = traffic.send(load.perSecond(), broker.pace().scaled(Duration.ofMinutes(1), STEP));
        var _ = traffic.drain();
        ProcessorTime used = broker.cpuTime();
        FigureUnit unit = FigureUnit.CPU_SECONDS;
        broker.recordFigure(
                FIRST_MINUTE, "cpu", "CPU of all nodes, with startup and JIT", unit, used.total());
        broker.recordDetail(
                FIRST_MINUTE, "jit", "of which JIT compilation", unit, used.compilers());
    }

    private void measureRestarts(
            MeasuredBroker broker, StockTraffic traffic, Cluster cluster, Topic topic) {
        var restarts =
                CompletableFuture.supplyAsync(
                        () -> restartAll(broker, cluster, topic),
                        task -> Thread.ofPlatform().name("restarts").start(task));
        while (!restarts.isDone()) {
            long _ = traffic.send(load.perSecond(), STEP);
        }
        double seconds = restarts.join().toMillis() / 1e3;
        CommonFigures.latencies(broker, name(), "end-to-end", traffic.drain().consumed());
        broker.recordFigure(
                name(), "wall", "time to restart all nodes", FigureUnit.SECONDS, seconds);
    }

    /// @return the time without the rest of each slot
    private static Duration restartAll(MeasuredBroker broker, Cluster cluster, Topic topic) {
        Duration total = Duration.ZERO;
        for (Member member : cluster.members()) {
            long start = System.nanoTime();
            member.stop().start();
            Await.within(TIMEOUT)
                    .everyMs(200)
                    .until(member + " is in every ISR", () -> isInSync(broker, topic));
            MeasuredBroker.get(
                    broker.admin().electLeaders(ElectionType.PREFERRED, null).partitions());
            var taken = Duration.ofNanos(System.nanoTime() - start);
            MeasuredBroker.pause(broker.pace().scaled(SLOT, STEP).minus(taken));
            total = total.plus(taken);
        }
        return total;
    }

    private static boolean isInSync(MeasuredBroker broker, Topic topic) {
        return broker.hasIsrSize(topic.name(), Replicated.NODES)
                && broker.hasIsrSize("__consumer_offsets", Replicated.NODES);
    }
}

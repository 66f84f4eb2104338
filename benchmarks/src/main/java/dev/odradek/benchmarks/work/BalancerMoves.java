package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Sample;
import dev.odradek.benchmarks.work.MovingCluster.Step;
import java.util.List;
import java.util.function.ObjDoubleConsumer;

/// Measures how long the balancer takes to grow a cluster, drain a broker and rebuild a dead one,
/// and the producers' latency meanwhile. Kafka repeats the balancer's latest reassignments,
/// throttled to the same rate.
public final class BalancerMoves implements Stage {
    private static final List<String> STEPS = List.of("rest", "grow", "drain", "rebuild");

    private final String name;
    private List<Step> balanced = List.of();

    public BalancerMoves(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        List<Step> steps = peer.isOdradek() ? balance(peer, pace) : repeat(peer, pace);
        ObjDoubleConsumer<Figure> record =
                (figure, value) -> findings.add(new Sample(figure, peer.key(), round, value));
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            record.accept(
                    figure(i, "p99", FigureUnit.MILLIS, true), step.latencies().quantileMs(0.99));
            if (i > 0) {
                record.accept(figure(i, "time", FigureUnit.SECONDS, true), step.seconds());
                record.accept(figure(i, "ideal", FigureUnit.SECONDS, false), step.idealSeconds());
                record.accept(figure(i, "copied", FigureUnit.MIB, false), step.copiedMib());
            }
        }
    }

    private List<Step> balance(Peer peer, Pace pace) throws MeasurementRejectedException {
        try (var cluster = new MovingCluster(peer, pace)) {
            balanced = cluster.balance();
            return balanced;
        }
    }

    private List<Step> repeat(Peer peer, Pace pace) throws MeasurementRejectedException {
        List<Step> steps = balanced.isEmpty() ? balance(Peer.odradek(), pace) : balanced;
        try (var cluster = new MovingCluster(peer, pace)) {
            return cluster.repeat(steps);
        }
    }

    private Figure figure(int step, String quantity, FigureUnit unit, boolean compared) {
        String label = STEPS.get(step);
        return new Figure(name, label + "-" + quantity, label + ": " + quantity, unit, compared);
    }
}

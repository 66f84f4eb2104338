package dev.odradek.balance;

import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/// The partitions that each broker could give away for evenness, and the budget for examining them.
///
/// A broker may have tens of thousands of replicas, too many to examine for every move. Each visit
/// therefore covers the few significant ones, and the next window of the interchangeable rest.
final class MovableReplicas {
    private static final int WINDOW = 128;

    /// A replica is significant from this fraction of a broker's bytes or write rate.
    private static final double SIGNIFICANT = 0.005;

    /// Bounds the time of one plan. The next plan continues the work.
    private static final long MAX_EXAMINED = 20_000_000;

    private final MoveRules rules;
    private final int[][] significant;
    private final int[][] others;
    private final int[] cursors;
    private long examined;

    MovableReplicas(Projection cluster, MoveRules rules) {
        this.rules = rules;
        PartitionTable partitions = cluster.partitions;
        var large = cluster.brokers.stream().map(_ -> IntStream.builder()).toList();
        var small = cluster.brokers.stream().map(_ -> IntStream.builder()).toList();
        partitions
                .all()
                .filter(rules::mayEvenOut)
                .forEach(partition -> {
                    for (int position = cluster.start(partition);
                            position < cluster.end(partition);
                            position++) {
                        ProjectedBroker broker = cluster.brokerAt(position);
                        if (broker.mayReceive()) {
                            boolean isSignificant =
                                    broker.bytes.fraction(partitions.bytes(partition))
                                                    >= SIGNIFICANT
                                            || broker.writes.fraction(
                                                            partitions.writeRate[partition])
                                                    >= SIGNIFICANT;
                            (isSignificant ? large : small).get(broker.index).add(partition);
                        }
                    }
                });
        significant = large.stream().map(each -> each.build().toArray()).toArray(int[][]::new);
        others = small.stream().map(each -> each.build().toArray()).toArray(int[][]::new);
        cursors = new int[others.length];
    }

    boolean isExhausted() {
        return examined >= MAX_EXAMINED;
    }

    /// Counts the examination of replicas that did not come from [#visit].
    void charge(int replicas) {
        examined += replicas;
    }

    /// Passes some of the broker's partitions that have no move yet to `visitor`.
    void visit(ProjectedBroker broker, IntConsumer visitor) {
        for (int partition : significant[broker.index]) {
            offer(partition, visitor);
        }
        int[] rest = others[broker.index];
        for (int i = Math.min(WINDOW, rest.length); i > 0; i--) {
            offer(rest[cursors[broker.index]], visitor);
            cursors[broker.index] = (cursors[broker.index] + 1) % rest.length;
        }
    }

    private void offer(int partition, IntConsumer visitor) {
        examined++;
        if (!rules.isPlanned(partition)) {
            visitor.accept(partition);
        }
    }
}

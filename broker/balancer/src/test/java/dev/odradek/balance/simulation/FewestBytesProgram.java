package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.GIB;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Broker;
import dev.odradek.balance.InventedCluster.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The integer program for the fewest GiB to copy from one placement to any that is as even as a
/// given one. The variable `xP_B` is 1 if partition P has a replica on broker B.
///
/// Each broker's disk usage, write rate and replica count must lie between the lowest and the
/// highest of the given placement, and a partition has at most one replica per rack. A broker has
/// at most 15 % more than its share of each topic, rounded up, unless the given placement has more.
/// The solver need not even out leaders, and may move all replicas of a partition, which can only
/// lower its result.
final class FewestBytesProgram {
    /// Keeps the given placement feasible despite the rounding of coefficients.
    private static final double TOLERANCE = 1e-6;

    private final InventedCluster after;
    private final List<Partition> partitions;
    private final StringBuilder text = new StringBuilder();

    private FewestBytesProgram(InventedCluster after) {
        this.after = after;
        partitions = after.partitions();
    }

    /// @param before the original replicas, in the order of [InventedCluster#partitions()]
    static String of(List<List<Integer>> before, InventedCluster after) {
        var program = new FewestBytesProgram(after);
        program.minimizeCopies(before);
        program.text.append("Subject To\n");
        program.keepFactorsAndRacks();
        Measure.OF_REPLICAS.forEach(program::keepEvenness);
        program.keepTopicsSpread();
        program.declareVariables();
        return program.text.append("End\n").toString();
    }

    private void minimizeCopies(List<List<Integer>> before) {
        text.append("Minimize\n");
        for (int p = 0; p < partitions.size(); p++) {
            for (int id : after.brokers.keySet()) {
                term(
                        before.get(p).contains(id) ? 0 : (double) partitions.get(p).sizeBytes / GIB,
                        p,
                        id);
            }
        }
    }

    private void keepFactorsAndRacks() {
        var racks = new TreeMap<String, List<Integer>>();
        for (Broker broker : after.brokers.values()) {
            if (broker.rack != null) {
                racks.computeIfAbsent(broker.rack, _ -> new ArrayList<>()).add(broker.id);
            }
        }
        for (int p = 0; p < partitions.size(); p++) {
            limitReplicas(p, after.brokers.keySet(), "= " + partitions.get(p).replicas.size());
            for (List<Integer> rack : racks.values()) {
                limitReplicas(p, rack, "<= 1");
            }
        }
    }

    private void limitReplicas(int partition, Collection<Integer> brokerIds, String limit) {
        brokerIds.forEach(id -> term(1, partition, id));
        text.append(' ').append(limit).append('\n');
    }

    private void keepEvenness(Measure measure) {
        var loads = measure.perBroker(after);
        double mean = loads.getAverage();
        for (int id : after.brokers.keySet()) {
            for (String limit :
                    List.of(
                            ">= " + (loads.getMin() / mean - TOLERANCE),
                            "<= " + (loads.getMax() / mean + TOLERANCE))) {
                for (int p = 0; p < partitions.size(); p++) {
                    term(measure.of(partitions.get(p)) / mean, p, id);
                }
                text.append(' ').append(limit).append('\n');
            }
        }
    }

    private void keepTopicsSpread() {
        int first = 0;
        for (List<Partition> topic : after.topics.values()) {
            long replicas = topic.stream().mapToInt(it -> it.replicas.size()).sum();
            long limit = Math.max(2, (long) Math.ceil(1.15 * replicas / after.brokers.size()));
            for (int id : after.brokers.keySet()) {
                IntStream.range(first, first + topic.size()).forEach(p -> term(1, p, id));
                long achieved = topic.stream().filter(it -> it.replicas.contains(id)).count();
                text.append(" <= ").append(Math.max(limit, achieved)).append('\n');
            }
            first += topic.size();
        }
    }

    private void declareVariables() {
        text.append("Binary\n");
        for (int p = 0; p < partitions.size(); p++) {
            for (int id : after.brokers.keySet()) {
                text.append(" x").append(p).append('_').append(id).append('\n');
            }
        }
    }

    private void term(double coefficient, int partition, int brokerId) {
        text.append(
                String.format(Locale.ROOT, " + %.10f x%d_%d\n", coefficient, partition, brokerId));
    }
}

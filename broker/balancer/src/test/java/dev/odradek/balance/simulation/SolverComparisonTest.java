package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the planner with the lower bound that an exact solver proves for small, skewed
/// clusters. The planner runs until it rests, and every copy counts.
@Tag("long")
class SolverComparisonTest {
    private record Shape(int brokers, int racks) {}

    private static final List<Shape> SHAPES =
            List.of(
                    new Shape(5, 0),
                    new Shape(6, 3),
                    new Shape(8, 0),
                    new Shape(8, 4),
                    new Shape(9, 3));

    /// @param busiestToBest the highest [Measure#busiestToBest] of disk usage, write rate and
    ///   replica count
    private record Outcome(
            double copiedGib, double minimumGib, double busiestToBest, double busiestLeaderToBest) {
        double ratio() {
            return copiedGib == 0 ? 1 : copiedGib / minimumGib;
        }
    }

    @Test
    void copiesLittleMoreThanTheMinimumAndEvensOutTheLoad(@TempDir Path directory)
            throws Exception {
        Cbc.require();
        var outcomes = new ArrayList<Outcome>();
        for (int seed = 1; seed <= 100; seed++) {
            outcomes.add(compare(seed, directory));
        }

        double total =
                outcomes.stream().mapToDouble(Outcome::copiedGib).sum()
                        / outcomes.stream().mapToDouble(Outcome::minimumGib).sum();
        double[] ratios = outcomes.stream().mapToDouble(Outcome::ratio).sorted().toArray();
        double[] busiest = outcomes.stream().mapToDouble(Outcome::busiestToBest).sorted().toArray();
        double[] leaders =
                outcomes.stream().mapToDouble(Outcome::busiestLeaderToBest).sorted().toArray();
        int last = outcomes.size() - 1;
        System.out.printf(
                Locale.ROOT,
                "Bytes copied to minimum: total %.3f, median %.3f, worst %.3f; above 1.2 in %d of %d clusters%n"
                        + "Busiest broker to best possible: median %.3f, worst %.3f; as a leader: median %.3f, worst %.3f%n",
                total,
                ratios[last / 2],
                ratios[last],
                outcomes.stream().filter(it -> it.ratio() > 1.2).count(),
                outcomes.size(),
                busiest[last / 2],
                busiest[last],
                leaders[last / 2],
                leaders[last]);
        assertThat(ratios[0])
                .as("a ratio below 1 means that the program is wrong")
                .isGreaterThan(0.999);
        assertThat(ratios[last]).isLessThanOrEqualTo(1.2);
        assertThat(busiest[last]).isLessThanOrEqualTo(1.1);
        // Leaders change only by reordering, one at a time. That cannot relieve a broker of
        // partitions with a single replica, or always separate two very busy ones.
        assertThat(leaders[last * 95 / 100]).isLessThanOrEqualTo(1.1);
    }

    private static Outcome compare(long seed, Path directory) throws Exception {
        var random = new SplittableRandom(seed);
        var dice = new RandomClusters(random);
        Shape shape = dice.pick(SHAPES);
        var cluster =
                dice.skewed(
                        shape.brokers(), shape.racks(), shape.brokers() * random.nextInt(20, 31));
        var before = cluster.partitions().stream().map(partition -> partition.replicas).toList();

        Copies copies = Copies.untilRest(cluster);

        var outcome =
                new Outcome(
                        (double) copies.bytes() / GIB,
                        Cbc.lowerBound(FewestBytesProgram.of(before, cluster), directory),
                        Measure.OF_REPLICAS.stream()
                                .mapToDouble(it -> it.busiestToBest(cluster))
                                .max()
                                .orElseThrow(),
                        Measure.LEADER_TRAFFIC.busiestToBest(cluster));

        System.out.printf(
                Locale.ROOT,
                "Seed %d, %s: ratio %.3f, %s%n",
                seed,
                shape,
                outcome.ratio(),
                outcome);
        return outcome;
    }
}

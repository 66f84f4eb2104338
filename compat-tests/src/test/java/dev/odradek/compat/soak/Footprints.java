package dev.odradek.compat.soak;

import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Vitals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Samples of the nodes' memory, threads and open files. A resource is flat if its median in the
/// last third of the run is hardly above that in the first third after the warm-up.
public final class Footprints {
    private static final int WARM_UP_DIVISOR = 6;
    private static final double GROWTH_MAX = 1.1;
    private static final long MIB = 1 << 20;

    private final SoakCluster cluster;
    // Each sample has one map per node.
    private final List<List<Map<Resource, Long>>> samples = new ArrayList<>();

    private enum Resource {
        HEAP("live heap, MiB", 4, vitals -> vitals.heapLiveBytes() / MIB),
        DIRECT("direct memory, MiB", 24, vitals -> vitals.directBytes() / MIB),
        RESIDENT("resident set, MiB", 32, vitals -> vitals.residentBytes() / MIB),
        THREADS("threads", 8, Vitals::threads),
        FILES("open files", 30, Vitals::openFiles);

        private final String title;
        // Pools and caches grow in steps.
        private final long slack;

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final ToLongFunction<Vitals> reading;

        Resource(String title, long slack, ToLongFunction<Vitals> reading) {
            this.title = title;
            this.slack = slack;
            this.reading = reading;
        }
    }

    public Footprints(SoakCluster cluster) {
        this.cluster = cluster;
    }

    /// Takes a sample, which includes a full garbage collection on each node.
    ///
    /// @return the values, formatted for a progress line
    public String sample() {
        List<Map<Resource, Long>> sample =
                cluster.members().stream().map(Footprints::read).toList();
        samples.add(sample);
        return Arrays.stream(Resource.values())
                .map(resource ->
                        resource.title
                                + " "
                                + sample.stream().map(node -> node.get(resource)).toList())
                .collect(Collectors.joining("; "));
    }

    private static Map<Resource, Long> read(Member member) {
        Vitals vitals = Vitals.of(member.pid());
        return Arrays.stream(Resource.values())
                .collect(
                        Collectors.toMap(
                                resource -> resource,
                                resource -> resource.reading.applyAsLong(vitals)));
    }

    /// The medians and the maximum of each resource of each node.
    public Figures figures() {
        var figures =
                new Figures(
                        "soak, " + samples.size() + " samples",
                        "first third",
                        "last third",
                        "highest");
        for (Resource resource : Resource.values()) {
            for (int id = 1; id <= SoakCluster.NODES; id++) {
                long[] values = values(id, resource);
                figures.row(
                        name(id, resource),
                        early(values),
                        late(values),
                        Arrays.stream(values).max().orElseThrow());
            }
        }
        return figures;
    }

    /// Returns the resources that have grown on nodes that were never restarted.
    public List<String> grown() {
        List<String> grown = new ArrayList<>();
        for (Resource resource : Resource.values()) {
            for (int id = 1; id < SoakCluster.RESTARTED_NODE; id++) {
                long[] values = values(id, resource);
                if (late(values) > GROWTH_MAX * early(values) + resource.slack) {
                    grown.add(name(id, resource) + ": " + Arrays.toString(values));
                }
            }
        }
        return grown;
    }

    private static String name(int id, Resource resource) {
        return "node " + id + ": " + resource.title;
    }

    /// The values after the warm-up.
    private long[] values(int id, Resource resource) {
        return samples.stream()
                .skip(samples.size() / WARM_UP_DIVISOR)
                .mapToLong(sample -> Objects.requireNonNull(sample.get(id - 1).get(resource)))
                .toArray();
    }

    private static long early(long[] values) {
        return median(Arrays.copyOfRange(values, 0, Math.ceilDiv(values.length, 3)));
    }

    private static long late(long[] values) {
        return median(
                Arrays.copyOfRange(
                        values, values.length - Math.ceilDiv(values.length, 3), values.length));
    }

    private static long median(long[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }
}

package dev.odradek.broker.simulation.mutation;

import static java.util.stream.Collectors.toSet;

import dev.odradek.sim.mutation.Check;
import dev.odradek.sim.mutation.MutationScope;
import dev.odradek.sim.mutation.MutationScope.Part;
import java.nio.file.Path;
import java.util.List;

/// The code in which a bug can lose, duplicate or reorder records, and the tests that exercise it.
/// Paths are relative to the root of the repository.
final class Core {
    private static final List<Part> PARTS =
            List.of(
                    part("log", "log", "log\\..*"),
                    part("consensus", "raft", "raft\\.(core|driver|store)\\..*"),
                    // Elections, the ISR, and the fencing of brokers that leads to both.
                    part(
                            "elections",
                            "raft",
                            "controller\\.(decision|partition|recovery|broker)\\..*"),
                    part(
                            "replication",
                            "broker/replication",
                            "broker\\.(partition|replica|fetch)\\..*"),
                    // The runtime, the markers, and the connection of both to the cluster.
                    part("coordinator", "broker/coordinator", "broker\\.coordinator\\..*"),
                    part("shards", "groups", "groups\\.shard\\..*"),
                    part("transactions", "groups", "groups\\.transaction\\..*"));

    private static final List<String> EXCLUSIONS =
            List.of(
                    // Logging, and the text of messages: no record depends on them.
                    "org\\.slf4j\\..*",
                    ".*\\.base\\.logging\\..*",
                    ".*\\.LeaderlessWarning\\..*",
                    ".*\\.(warn\\w*|log(Failure|Progress|Rebuild|MissingLogs|IfChanged))",
                    ".*\\.(toString|remedy|explain|describeMiss|messageOf|tooLarge)",
                    ".*(Exception|MetadataLogCheck|AddressProbes|Monitor)\\.describe",
                    // Metrics, and the figures for the console, for the same reason.
                    ".*\\.base\\.measure\\.(?!MeasuredPool).*",
                    ".*\\.(metrics|usage)\\..*",
                    ".*(Meters|Metrics|Gauges)[.$].*",
                    ".*\\.(CleanerStatus|DelayedRequestCounter|ExpiredRequests)\\..*",
                    ".*\\.DisputedTruncations\\..*",
                    // Assertions: dropping one changes nothing unless there is a second bug.
                    ".*\\.base\\.check\\.(Invariant|TaskResources)\\..*",
                    ".*\\.(DiskLock\\.checkHeld|LoopGuard\\.check\\w*)",
                    // The marks of a Moment, which only a simulation observes.
                    ".*\\.reach",
                    // Features of groups that are in the runtime's package, but not part of it.
                    ".*\\.coordinator\\.(cluster\\.)?(Share|Streams|Group|Topic)\\w*[.$].*",
                    ".*\\.(AutoCreationLimit|BoundedDescriptionStore|InternalTopicCreation)[.$].*");

    static final MutationScope SCOPE = new MutationScope(PARTS, EXCLUSIONS);

    /// The modules of the core, and those whose tests exercise it without sockets or processes.
    private static final List<String> TESTED_MODULES =
            List.of(
                    "log",
                    "raft",
                    "groups",
                    "broker/replication",
                    "broker/coordinator",
                    "broker/repair",
                    "broker/tier",
                    "broker/request",
                    "broker/share",
                    "broker/balancer",
                    "cluster-simulation");

    /// Planted bugs need JVMs of their own. The seeds of a measurement replace those of
    /// `ClusterSimulationTest`.
    private static final String TEST_CLASSES =
            "(?!.*\\.(Planted\\w*|ClusterSimulationTest)$).*Test";

    private Core() {}

    static List<Check> tests() {
        return Check.testsIn(
                TESTED_MODULES.stream()
                        .map(module -> Path.of(module, "target/test-classes"))
                        .collect(toSet()),
                TEST_CLASSES);
    }

    private static Part part(String name, String module, String classes) {
        return new Part(name, Path.of(module, "target/classes"), "dev\\.odradek\\." + classes);
    }
}

package dev.odradek.broker.simulation;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.sim.FaultKind;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// The layout of one run of [BalancerWorld].
///
/// @param cluster includes the spare brokers, which have the highest IDs
/// @param spares the number of brokers that are not running at first
/// @param racks the number of racks, or 0 if brokers have none
/// @param logDirs the number of log directories of each broker
/// @param isCalm whether the run has only the faults of [FleetFaults], on a good network
/// @param isLong whether the run outlasts the balancer's waits of five minutes
/// @param writesNoOps whether an idle controller appends records, which is expensive to simulate
/// @param slowBroker the broker that is slow while nothing else fails, or [#NO_BROKER]
record BalancerPlan(
        ClusterPlan cluster,
        int spares,
        int racks,
        int logDirs,
        boolean isCalm,
        boolean isLong,
        boolean writesNoOps,
        int slowBroker) {
    static final int NO_BROKER = -1;
    static final Path METADATA_DIR = Path.of("/metadata");
    static final int FETCH_BYTES = 2048;
    static final long SESSION_TIMEOUT_MS = 6_000;

    private static final int MIN_ISR = 2;
    private static final int MAX_LAG_MS = 4_000;

    static BalancerPlan draw(SplittableRandom random) {
        boolean isLong = random.nextInt(25) == 0;
        int initial = isLong ? 3 : random.nextInt(3, 6);
        int spares = initial < 5 ? random.nextInt(2) : 0;
        int controllers = !isLong && random.nextInt(5) < 2 ? 3 : 1;
        boolean isCombined = controllers > 1 || random.nextBoolean();
        int replicas = initial + spares > 3 && random.nextBoolean() ? 3 : 2;
        boolean isCalm = random.nextBoolean();
        int firstBroker = isCombined ? 1 : controllers + 1;
        return new BalancerPlan(
                new ClusterPlan(
                        controllers,
                        isCombined,
                        initial + spares,
                        replicas,
                        MIN_ISR,
                        random.nextBoolean(),
                        MAX_LAG_MS),
                spares,
                random.nextInt(3) == 0 ? 0 : random.nextInt(2, 4),
                random.nextInt(3) == 0 ? 2 : 1,
                isCalm,
                isLong,
                !isLong && random.nextInt(6) == 0,
                isCalm && random.nextInt(8) == 0
                        ? firstBroker + random.nextInt(initial)
                        : NO_BROKER);
    }

    List<Integer> initialBrokerIds() {
        return cluster.brokerIds().subList(0, cluster.brokers() - spares);
    }

    boolean isSpare(int id) {
        return id > cluster.nodes() - spares;
    }

    boolean isBroker(int id) {
        return cluster.brokerIds().contains(id);
    }

    boolean isVoter(int id) {
        return id <= cluster.controllers();
    }

    boolean hasSlowBroker() {
        return slowBroker != NO_BROKER;
    }

    /// It takes half a minute to find a broker slow.
    long faultsMs() {
        return hasSlowBroker() ? 55_000 : 20_000;
    }

    List<Path> logDirPaths() {
        return List.of(Path.of("/disk0"), Path.of("/disk1")).subList(0, logDirs);
    }

    /// Returns the kinds of fault that this layout guarantees to survive.
    Set<FaultKind> survivableFaults() {
        if (isCalm) {
            return Set.of();
        }
        Set<FaultKind> kinds = cluster.survivableFaults();
        // A reassignment could remove the only replicas that still have the lost records.
        kinds.remove(FaultKind.LONE_POWER_CUT);
        if (logDirs > 1) {
            // The broker would keep running after a failed flush, and lose its records later.
            kinds.remove(FaultKind.DISK_ERROR);
        }
        return kinds;
    }

    /// Small fetches make a replica of a few kilobytes take many steps to copy.
    BrokerConfig config(int id) {
        var values = new HashMap<String, String>();
        values.put(
                "log.dirs",
                logDirPaths().stream().map(Path::toString).collect(Collectors.joining(",")));
        values.put("metadata.log.dir", METADATA_DIR.toString());
        if (racks > 0) {
            values.put("broker.rack", "rack" + id % racks);
        }
        values.put("broker.session.timeout.ms", Long.toString(SESSION_TIMEOUT_MS));
        values.put("metadata.max.idle.interval.ms", writesNoOps ? "500" : "0");
        values.put("leader.imbalance.check.interval.seconds", "7");
        values.put("replica.fetch.max.bytes", Integer.toString(FETCH_BYTES));
        values.put("replica.fetch.backoff.ms", "300");
        values.put("replica.socket.timeout.ms", "3000");
        values.put("log.initial.task.delay.ms", "500");
        values.put("log.segment.delete.delay.ms", "1000");
        return cluster.config(id, values);
    }
}

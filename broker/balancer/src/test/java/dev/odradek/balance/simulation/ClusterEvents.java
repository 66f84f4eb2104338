package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.GIB;
import static java.util.Objects.requireNonNull;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.InventedCluster.Broker;
import dev.odradek.balance.InventedCluster.Directory;
import dev.odradek.balance.InventedCluster.Partition;
import dev.odradek.balance.PlannerMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The faults, growth and operator commands that befall a cluster.
final class ClusterEvents {
    private final InventedCluster cluster;
    private final ClusterFacts facts;
    private final LoadReports reports;
    private final MoveChecks checks;
    private final RandomGenerator random;
    private final RandomClusters dice;
    private final Map<Integer, Long> returnMs = new TreeMap<>();
    private final List<Runnable> enabled = new ArrayList<>();

    ClusterEvents(
            InventedCluster cluster,
            ClusterFacts facts,
            LoadReports reports,
            MoveChecks checks,
            RandomGenerator random) {
        this.cluster = cluster;
        this.facts = facts;
        this.reports = reports;
        this.checks = checks;
        this.random = random;
        dice = new RandomClusters(random);
        // Each run omits some events, so that frequent ones do not always mask the others.
        Stream.<Runnable>of(
                        this::addBroker,
                        this::stopBroker,
                        this::stopRack,
                        this::toggleSlow,
                        this::toggleDrain,
                        this::failDirectory,
                        this::toggleCordon,
                        this::reassign,
                        this::lagReplicas,
                        this::grow,
                        this::createTopic,
                        this::deleteTopic,
                        this::changeController)
                .filter(_ -> random.nextBoolean())
                .forEach(enabled::add);
    }

    /// Lets one event happen, with the given probability.
    void happen(double probability) {
        if (!enabled.isEmpty() && dice.chance(probability)) {
            dice.pick(enabled).run();
        }
    }

    /// Restarts the brokers whose outage has ended.
    void restartBrokers() {
        for (int id : List.copyOf(returnMs.keySet())) {
            if (returnMs.getOrDefault(id, 0L) <= cluster.nowMs) {
                returnMs.remove(id);
                facts.stoppedMs.remove(id);
                cluster.unfence(id);
            }
        }
    }

    private Broker anyBroker() {
        return dice.pick(List.copyOf(cluster.brokers.values()));
    }

    private void addBroker() {
        Broker model = anyBroker();
        long[] capacities = model.directories.stream().mapToLong(it -> it.capacityBytes).toArray();
        cluster.addBroker(cluster.brokers.lastKey() + 1, model.rack, capacities);
    }

    private void stopBroker() {
        stop(List.of(anyBroker().id));
    }

    private void stopRack() {
        if (dice.chance(0.5)) {
            stop(facts.rackOf(anyBroker().id));
        }
    }

    /// Stops brokers briefly, for longer than `dead.ms`, or for good.
    private void stop(List<Integer> brokerIds) {
        long outageMs = (long) (cluster.deadMs * random.nextDouble(0.1, 2.5));
        boolean isForGood = dice.chance(0.3);
        for (int id : brokerIds) {
            if (facts.stoppedMs.putIfAbsent(id, cluster.nowMs) == null) {
                cluster.fence(id);
                if (!isForGood) {
                    returnMs.put(id, cluster.nowMs + outageMs);
                }
            }
        }
    }

    /// At most one broker is slow at a time.
    private void toggleSlow() {
        boolean wasAnySlow = cluster.brokers.values().stream().anyMatch(broker -> broker.isSlow);
        cluster.brokers.values().forEach(broker -> broker.isSlow = false);
        anyBroker().isSlow = !wasAnySlow;
    }

    private void toggleDrain() {
        if (cluster.drain.size() > 1 && random.nextBoolean()) {
            cluster.drain.clear();
        } else if (dice.chance(0.15)) {
            cluster.drain.addAll(facts.rackOf(anyBroker().id));
        } else {
            cluster.drain.add(anyBroker().id);
        }
    }

    /// A broker survives the failure of all directories but its last.
    private void failDirectory() {
        Broker broker = anyBroker();
        if (broker.directories.size() > 1 && !facts.isFenced(broker.id)) {
            cluster.failDirectory(broker.id, random.nextInt(1, broker.directories.size()));
        }
    }

    private void toggleCordon() {
        Directory directory = dice.pick(anyBroker().directories);
        directory.isCordoned = !directory.isCordoned;
    }

    /// Replaces one replica of several partitions, as an operator does: regardless of racks and
    /// room.
    private void reassign() {
        for (int i = random.nextInt(1, 10); i > 0; i--) {
            Partition partition = dice.pick(cluster.partitions());
            Broker broker = anyBroker();
            if (!partition.replicas.contains(broker.id)
                    && !partition.isReassigning()
                    && !ClusterFacts.openDirectories(broker).isEmpty()) {
                var target = new ArrayList<>(partition.replicas);
                target.set(random.nextInt(target.size()), broker.id);
                cluster.reassign(partition, target);
            }
        }
    }

    private void lagReplicas() {
        int brokerId = anyBroker().id;
        for (Partition partition : cluster.partitions()) {
            if (partition.leader >= 0
                    && partition.leader != brokerId
                    && partition.isr.contains(brokerId)) {
                partition.isr = ClusterFacts.minus(partition.isr, List.of(brokerId));
                partition.epoch++;
            }
        }
    }

    private void grow() {
        double factor = random.nextDouble(0.7, 2);
        for (Partition partition : dice.pick(List.copyOf(cluster.topics.values()))) {
            partition.size((long) (Math.max(partition.sizeBytes, GIB / 10) * factor));
            partition.traffic(
                    (long) (partition.bytesInPerSecond * factor),
                    (long) (partition.bytesOutPerSecond * factor));
        }
        reports.onGrowth();
    }

    private void createTopic() {
        var healthy = cluster.brokers.keySet().stream().filter(facts::isHealthy).toList();
        String topic = "created-" + cluster.nowMs;
        for (int i = healthy.size() < 2 ? 0 : random.nextInt(1, 20); i > 0; i--) {
            int first = dice.pick(healthy);
            int second = dice.pick(ClusterFacts.minus(healthy, List.of(first)));
            Partition partition =
                    cluster.addPartition(topic, first, second).traffic(1 << 16, 1 << 17);
            partition.directories.replaceAll(
                    (id, _) -> dice.pick(ClusterFacts.openDirectories(cluster.broker(id))).id);
        }
    }

    private void deleteTopic() {
        if (cluster.topics.size() > 3) {
            String topic = dice.pick(List.copyOf(cluster.topics.keySet()));
            var deleted = requireNonNull(cluster.topics.remove(topic));
            deleted.forEach(
                    it -> cluster.directoryMoves.removeIf(move -> move.partition().equals(it.id)));
            reports.onGrowth();
        }
    }

    /// Drops the planner's memory and the figures. If the new controller has just started, it also
    /// does not know for how long brokers have been fenced.
    private void changeController() {
        cluster.memory = PlannerMemory.EMPTY;
        reports.forget();
        checks.onControllerChange();

        if (random.nextBoolean()) {
            facts.stoppedMs
                    .keySet()
                    .forEach(id -> cluster.broker(id).fencedSinceMs = cluster.nowMs);
        }
    }
}

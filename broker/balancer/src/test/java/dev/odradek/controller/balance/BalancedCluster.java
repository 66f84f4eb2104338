package dev.odradek.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.LoadReport;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// A [TestCluster] whose brokers have no rack, report load figures every second, and copy a replica
/// only when the test requests it.
final class BalancedCluster {
    static final long CAPACITY_BYTES = 1_000_000_000;
    static final long SESSION_MS = 9_000;

    final TestBalancer balancer;
    final TestCluster base;

    /// The brokers that send heartbeats.
    final SortedSet<Integer> alive = new TreeSet<>();

    /// The size of the files on each broker's disk that are not replicas.
    final Map<Integer, Long> foreignBytes = new HashMap<>();

    /// The size of the replicas outside the ISR, by partition index.
    final Map<Integer, Long> copiedBytes = new HashMap<>();

    long replicaBytes = 1_000;
    boolean reportsFigures = true;
    private long reports;

    /// Starts brokers 1 to `brokers`, and waits until the controller is sure of them.
    BalancedCluster(TestBalancer balancer, int brokers) {
        this.balancer = balancer;
        this.base = balancer.cluster;
        for (int id = 1; id <= brokers; id++) {
            var registration = base.registration(id, new Uuid(50, id)).rack(null);
            base.epochs.put(id, base.call(Apis.BROKER_REGISTRATION, registration).brokerEpoch());
            base.heartbeat(id, _ -> {});
            alive.add(id);
        }
        run(SESSION_MS);
    }

    BalancedCluster(int brokers) {
        this(TestBalancer.withoutLeaderRebalance(), brokers);
    }

    /// Creates a topic whose partitions all have the same replicas.
    void create(String name, int partitions, Integer... replicas) {
        var assignments =
                IntStream.range(0, partitions)
                        .mapToObj(index -> TestCluster.assignment(index, replicas))
                        .toArray(CreatableReplicaAssignment[]::new);
        base.create(TestCluster.assigned(name, assignments));
    }

    BalancedCluster set(String name, Object value) {
        base.balancer(name, value);
        return this;
    }

    /// Sets the mode, and waits until the balancer has the figures that it needs to start moves.
    BalancedCluster start(String mode) {
        set("mode", mode).run(3_000);
        return this;
    }

    void run(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            base.advance(Math.min(left, 1_000));
            alive.forEach(this::heartbeat);
        }
    }

    private void heartbeat(int id) {
        base.heartbeat(
                id,
                request -> {
                    if (reportsFigures) {
                        byte[] field = LoadField.request(List.of(report(id)));
                        request.unknownTaggedFields(List.of(PrivateTag.LOAD.field(field)));
                    }
                });
    }

    private LoadReport report(int id) {
        var replicas = new ArrayList<ReplicaReport>();
        for (TopicImage topic : base.image().topics().byId().values()) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        if (partition.isr().contains(id)) {
                            replicas.add(
                                    new ReplicaReport(
                                            new PartitionId(topic.id(), index),
                                            partition.leader() == id
                                                    ? ReplicaRole.LEADER
                                                    : ReplicaRole.FOLLOWER,
                                            new ReplicaLoad(replicaBytes, 0, 0)));
                        } else if (partition.replicas().contains(id)
                                && copiedBytes.get(index) instanceof Long size) {
                            replicas.add(
                                    new ReplicaReport(
                                            new PartitionId(topic.id(), index),
                                            ReplicaRole.CATCHING_UP,
                                            new ReplicaLoad(size, 0, 0)));
                        }
                    });
        }
        long usedBytes = foreignBytes.getOrDefault(id, 0L) + replicas.size() * replicaBytes;
        var directory = new DirectoryLoad("/data", CAPACITY_BYTES, usedBytes, 0);
        return new LoadReport(
                id,
                ++reports,
                LoadReport.NONE,
                true,
                new TreeMap<>(Map.of(TestCluster.directory(id), directory)),
                replicas);
    }

    /// Stops a broker's heartbeats, and fences it at once.
    void kill(int id) {
        alive.remove(id);
        base.heartbeat(id, request -> request.wantFence(true));
    }

    void revive(int id) {
        alive.add(id);
        heartbeat(id);
    }

    /// Returns the indexes of the partitions of topic `t` that are being reassigned.
    List<Integer> reassigning() {
        return topic().partitions().entrySet().stream()
                .filter(entry -> entry.getValue().isReassigning())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Lets the added replicas of a partition of topic `t` catch up.
    void catchUp(int index) {
        PartitionRegistration partition = partition(index);
        base.expandIsr(
                topic().id(),
                index,
                partition,
                partition.replicas().stream().filter(alive::contains).toList());
    }

    /// Completes reassignments until the balancer starts no more.
    void finishAll() {
        run(1_000);
        for (int rounds = 0; !reassigning().isEmpty(); rounds++) {
            assertThat(rounds).as("rounds of moves").isLessThan(100);
            reassigning().forEach(this::catchUp);
            run(1_000);
        }
    }

    /// Makes planning take until [#releasePlan()].
    void holdPlans() {
        balancer.heldPlans = new ArrayDeque<>();
    }

    void runUntilPlanning() {
        for (int seconds = 0; Objects.requireNonNull(balancer.heldPlans).isEmpty(); seconds++) {
            assertThat(seconds).as("seconds without a plan").isLessThan(60);
            run(1_000);
        }
    }

    /// Completes the plan in flight. Later ones are still held.
    void releasePlan() {
        Objects.requireNonNull(balancer.heldPlans).remove().run();
        base.settle();
    }

    private TopicImage topic() {
        return Objects.requireNonNull(base.image().topics().topic("t"));
    }

    PartitionRegistration partition(int index) {
        return base.partition("t", index);
    }

    long replicasOn(int brokerId) {
        return topic().partitions().values().stream()
                .filter(each -> each.replicas().contains(brokerId))
                .count();
    }

    long partitionChanges() {
        return base.log.records.stream()
                .filter(record -> record.message() instanceof PartitionChangeRecord)
                .count();
    }

    BalancerStatus status() {
        return balancer.status();
    }
}

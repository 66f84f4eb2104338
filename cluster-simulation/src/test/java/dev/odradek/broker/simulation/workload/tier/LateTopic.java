package dev.odradek.broker.simulation.workload.tier;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.fault.LogDamage;
import dev.odradek.broker.simulation.fault.MetadataBackup;
import dev.odradek.broker.simulation.invariant.DeletedPrefix;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.node.StoredBatch;
import dev.odradek.broker.simulation.node.StoredSegments;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// A topic that is tiered at the end of a run, for one of two faults that the checks of the shared
/// topics cannot follow: a bit flips under a running leader, or the controllers go back to older
/// metadata.
final class LateTopic {
    private static final TopicPartition NAME = new TopicPartition("late", 0);
    private static final long CHECK_MS = 250;
    // Several task intervals, within which brokers would copy or delete a segment.
    private static final long REACTION_MS = 3_000;
    private static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "local.retention.ms", "1");

    private final SimCluster cluster;
    private final ClusterAdmin admin;
    private final ClusterClient client;
    private final StoredSegments stored;
    private final SplittableRandom random;

    LateTopic(SimCluster cluster, ClusterAdmin admin, StoredSegments stored) {
        this.cluster = cluster;
        this.admin = admin;
        this.client = cluster.newClient();
        this.stored = stored;
        this.random = cluster.newRandom();
    }

    /// Leaves a damaged segment, or a cluster that has forgotten the topic or its tiering.
    ///
    /// @param onRollback called when the inspections end, because the metadata goes back
    void run(Runnable onRollback) {
        var withoutTopic = new MetadataBackup(cluster.state.nodes());
        var backedUp = Replicas.of(cluster.state.image());
        admin.createTopic(NAME.topic(), 1);
        cluster.timeline.await(() -> leader().isPresent(), NAME + " has a leader");
        ClusterNode node = leader().orElseThrow();
        Partition replica = replicaOn(node).orElseThrow();
        var id = new RemotePartitionId(replica.topicId(), NAME);
        var batch = new ClientBatch(null, -1, (short) -1, -1, 0, 1);
        repeatUntil(
                () -> replica.log().highWatermark() > 0,
                () ->
                        client.send(
                                ClusterPlan.brokerAddress(node.id),
                                Apis.PRODUCE,
                                _ -> batch.request(NAME, id.topicId(), cluster.clock.wallMs()),
                                _ -> {}));
        var withoutTiering = new MetadataBackup(cluster.state.nodes());

        if (random.nextInt(3) == 0) {
            tierWithDamage(node, replica.log(), id);
            return;
        }
        enableTiering(replica.log());
        cluster.timeline.await(() -> replica.log().localStartOffset() > 0, NAME + " is tiered");
        if (hasMovedSince(backedUp)) {
            return;
        }
        onRollback.run();
        boolean keepsTopic = !random.nextBoolean();
        int replicas = replica.replicationFactor();
        boolean needsTiering = keepsTopic && replicasWithRecords() < replicas;
        rollBack(keepsTopic ? withoutTiering : withoutTopic);
        if (needsTiering) {
            // A replica that lacks the remote records asks the operator to enable tiering again.
            cluster.timeline.runFor(REACTION_MS);
            repeatUntil(
                    () -> replicasWithRecords() == replicas,
                    () -> admin.alter(NAME.topic(), TIERED));
        }
        checkRemoteRecordsKept(id);
    }

    /// A request from the time of the faults can arrive late, and move another partition. Older
    /// metadata would then name replicas that are deleted, which the shared checks do not permit.
    private boolean hasMovedSince(Map<TopicPartition, PartitionRegistration> backedUp) {
        var now = Replicas.of(cluster.state.image());
        return backedUp.entrySet().stream()
                .anyMatch(each ->
                        now.get(each.getKey()) instanceof PartitionRegistration partition
                                && !partition.replicas().equals(each.getValue().replicas()));
    }

    private long replicasWithRecords() {
        return cluster.state.nodes().stream()
                .flatMap(node -> replicaOn(node).stream())
                .filter(replica -> replica.log().logEndOffset() > 0)
                .count();
    }

    private void tierWithDamage(ClusterNode leader, PartitionLog log, RemotePartitionId id) {
        SimDisk disk = leader.machine.disk();
        StoredBatch batch = StoredBatch.between(disk, log.directory(), 0, 1).getFirst();
        long bit = random.nextInt(Byte.SIZE * BatchLayout.HEADER_BYTES, Byte.SIZE * batch.end());
        int at = (int) (bit / Byte.SIZE);
        byte original = requireNonNull(disk.peek(batch.file()))[at];
        try {
            disk.flipBit(batch.file(), bit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LogDamage.of(cluster).onHit(leader, NAME);
        var isRepaired = new AtomicBoolean();
        cluster.timeline.afterEachStep(() -> {
            if (stored.copies(id) == 0 && disk.peek(batch.file()) instanceof byte[] content) {
                isRepaired.set(content[at] == original);
            }
        });
        enableTiering(log);
        cluster.timeline.runFor(REACTION_MS);
        ViolationException.check(
                stored.copies(id) == 0 || isRepaired.get(),
                ObservedPartition.COMMITTED_READABLE,
                "%s has uploaded %s with a flipped bit",
                leader,
                batch);
    }

    private void enableTiering(PartitionLog log) {
        repeatUntil(
                () -> log.config().tiering().enabled(), () -> admin.alter(NAME.topic(), TIERED));
    }

    private void rollBack(MetadataBackup backup) {
        cluster.note("restoring older metadata");
        cluster.events.count(TierEvent.METADATA_ROLLED_BACK);
        cluster.timeline.endInspections();
        backup.restore();
    }

    private void checkRemoteRecordsKept(RemotePartitionId id) {
        cluster.timeline.awaitPassing(CHECK_MS, cluster.fleet::checkRecovered);
        cluster.timeline.runFor(REACTION_MS);
        ViolationException.check(
                stored.firstMissing(id, 0) > 0,
                HealedTier.DELETIONS_DECIDED,
                "the objects of %s were deleted after the controllers went back to older metadata",
                id);
        for (ClusterNode node : cluster.state.nodes()) {
            ViolationException.check(
                    replicaOn(node).stream().allMatch(each -> each.log().logStartOffset() == 0),
                    DeletedPrefix.LOG_START_JUSTIFIED,
                    "%s gave up the remote records of %s after the controllers went back to older metadata",
                    node,
                    id);
        }
    }

    private void repeatUntil(BooleanSupplier isDone, Runnable request) {
        cluster.timeline.awaitPassing(
                CHECK_MS,
                () -> {
                    if (!isDone.getAsBoolean()) {
                        request.run();
                        throw new ViolationException(
                                Timeline.PROGRESS, "a request for %s has no effect", NAME);
                    }
                });
    }

    private Optional<ClusterNode> leader() {
        return cluster.state.nodes().stream()
                .filter(node -> replicaOn(node).filter(Partition::isLeader).isPresent())
                .findFirst();
    }

    private static Optional<Partition> replicaOn(ClusterNode node) {
        return node.partitions().stream()
                .filter(each -> each.topicPartition().equals(NAME))
                .findFirst();
    }
}

package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.metadata.StoredImage;
import dev.odradek.broker.recover.Recovery;
import dev.odradek.broker.recover.Recovery.Outcome;
import dev.odradek.broker.recover.RefusalException;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.scripted.DirectWrites.Written;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Loses two of three voters for good, at a random point of a run with cut links, and follows the
/// runbook for a lost majority. Node 4 is only a broker.
@Tag("extended")
public class LostMajorityScheduleTest {
    public static final NamedInvariant ENDS_WITH_LEADERS =
            NamedInvariant.of("RecoveryEndsWithLeaders");
    public static final NamedInvariant REUSES_NO_EPOCH =
            NamedInvariant.of("RecoveryReusesNoLeaderEpoch");

    private static final ClusterPlan PLAN = new ClusterPlan(3, true, 4, 3, 1, true, 5_000);
    private static final Path LOG = ClusterSetup.METADATA_DIR.resolve("__cluster_metadata-0");
    private static final int BROKER = 4;
    private static final int STEPS = 15;
    private static final int DISK_CALLS_MAX = 60;
    private static final int ELECTIONS_MAX = 50;
    private static final long TIMEOUT_MS = 60_000;

    @Test
    void survivorEndsWithLeadersAndLosesOnlyWhatThePlanNames() {
        Seeds.forEach(10, LostMajorityScheduleTest::run);
    }

    @Test
    void brokerThatWasLeftRunningRejoins() {
        Seeds.forEach(5, seed -> new Outage(new SplittableRandom(seed), false).run());
    }

    @Test
    void survivorEndsWithLeadersIfNoBrokerIsNamedAsLost() {
        Seeds.forEach(
                3,
                seed ->
                        new Outage(new SplittableRandom(seed), true)
                                .withoutNamingLostBrokers()
                                .run());
    }

    /// A second voter loses only its metadata, and has records that the survivor lacks.
    @Test
    void partitionWaitsForTheCompleteReplicaOfAnotherVoter() throws IOException {
        for (long seed = 0; seed < 2; seed++) {
            new Outage(new SplittableRandom(seed), false)
                    .withoutNamingLostBrokers()
                    .runWithSecondSurvivor();
        }
    }

    public static void run(long seed) {
        new Outage(new SplittableRandom(seed), true).run();
    }

    private static final class Outage {
        private final SplittableRandom random;
        private final SimCluster cluster;
        private final ClusterAdmin admin;
        private final ClusterNode survivor;
        private final ClusterNode broker;
        private final List<ClusterNode> stopped;
        private final DirectWrites writes = new DirectWrites();

        /// By metadata offset, the number of records that were acknowledged before any node had
        /// applied a later one.
        private final TreeMap<Long, Integer> acknowledgedUpTo = new TreeMap<>(Map.of(-1L, 0));

        private boolean namesLost = true;
        private @Nullable Map<Outcome, List<TopicPartition>> plan;

        Outage(SplittableRandom random, boolean stopsBroker) {
            this.random = random;
            var setup =
                    new ClusterSetup(PLAN)
                            .with(
                                    Map.of(
                                            "metadata.log.dir",
                                                    ClusterSetup.METADATA_DIR.toString(),
                                            "metadata.log.max.record.bytes.between.snapshots",
                                                    random.nextBoolean() ? "1000" : "1000000",
                                            "min.insync.replicas",
                                                    random.nextBoolean() ? "1" : "2"));
            if (random.nextBoolean()) {
                setup.withOnly(MetadataVersion.LATEST_PRODUCTION);
            }
            cluster = SimCluster.started(setup, random.nextLong());
            admin = cluster.newAdmin(_ -> {});
            survivor = cluster.node(random.nextInt(1, BROKER));
            broker = cluster.node(BROKER);
            stopped = stopsBroker ? List.of(survivor, broker) : List.of(survivor);
        }

        void run() {
            admin.createTopic(
                    "t",
                    List.of(
                            List.of(1, 2, 3),
                            List.of(2, 3, 4),
                            List.of(3, 4, 1),
                            List.of(4, 1, 2)));
            admin.createTopic("pairs", List.of(List.of(2, 3), List.of(1, 4)));
            cluster.timeline.await(
                    () -> survivor.image().topics().byName().size() == 2, "the topics exist");
            for (int step = random.nextInt(STEPS); step >= 0; step--) {
                disturb();
            }
            if (random.nextInt(4) == 0) {
                changeLeadersWithoutSurvivor();
            }
            cluster.fleet.all().stream()
                    .filter(node -> node != survivor && node != broker)
                    .forEach(cluster.fleet::lose);
            cluster.network.unblockAll();
            cluster.tasks.runForMs(random.nextLong(10_000));
            stopped.forEach(node -> node.machine.kill());

            long knownOffset;
            try {
                knownOffset = prepareLog();
                if (random.nextBoolean()) {
                    recoverUntilCrash();
                }
                recoverUnlessFinished();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            broker.expectFailures(this::removeLogIfAhead);
            stopped.forEach(ClusterNode::start);
            int known = acknowledgedUpTo.floorEntry(knownOffset).getValue();
            check(List.copyOf(writes.acknowledged().subList(0, known)));
        }

        Outage withoutNamingLostBrokers() {
            namesLost = false;
            return this;
        }

        void runWithSecondSurvivor() throws IOException {
            ClusterNode second = cluster.node(survivor.id % 3 + 1);
            ClusterNode lost = cluster.node(second.id % 3 + 1);
            var id = new TopicPartition("t", 0);
            admin.createTopic("t", List.of(List.of(second.id, lost.id, survivor.id)));
            survivor.machine.kill();
            cluster.tasks.runForMs(30_000);
            writes.send(List.of(second), 2);
            await("the records are acknowledged", () -> !writes.acknowledged().isEmpty());
            second.machine.kill();
            cluster.fleet.lose(lost);
            copyLogOfBroker();

            recover(() -> {});
            survivor.start();
            cluster.tasks.runForMs(30_000);
            assertThat(partition(id).hasLeader()).isFalse();

            second.beforeStart(disk -> {
                disk.deleteTree(LOG);
                return true;
            });
            second.start();
            await("the second voter leads", () -> partition(id).leader() == second.id);
            check(id, Outcome.COMPLETE, writes.acknowledged());
        }

        private void disturb() {
            int id = random.nextInt(1, BROKER + 1);
            switch (random.nextInt(4)) {
                case 0 -> cluster.network.unblockAll();
                case 1 -> cluster.cut(id, id % BROKER + 1);
                case 2 -> isolate(id);
                default ->
                        admin.alter(
                                "t",
                                Map.of("retention.ms", "9" + random.nextInt(1 << 29, 1 << 30)));
            }
            cluster.tasks.runForMs(random.nextLong(random.nextBoolean() ? 50 : 12_000));
            writes.send(cluster.state.nodes(), 2);
            cluster.tasks.runForMs(100);
            acknowledgedUpTo.put(lastApplied(cluster.state.nodes()), writes.acknowledged().size());
        }

        private void isolate(int id) {
            IntStream.rangeClosed(1, BROKER)
                    .filter(other -> other != id)
                    .forEach(other -> cluster.cut(id, other));
        }

        private void changeLeadersWithoutSurvivor() {
            cluster.network.unblockAll();
            isolate(survivor.id);
            for (int round = 0; round < 3; round++) {
                cluster.tasks.runForMs(12_000);
                broker.restart();
            }
        }

        private static long lastApplied(List<ClusterNode> nodes) {
            return nodes.stream()
                    .mapToLong(node -> node.lastImage().provenance().offset())
                    .max()
                    .orElseThrow();
        }

        /// @return the last offset of the survivor's metadata log that is known to be committed
        private long prepareLog() throws IOException {
            ClusterNode source = survivor;
            switch (random.nextInt(4)) {
                case 0 -> loseEndOfLog();
                case 1 -> beginTransaction();
                case 2 -> {
                    if (stopped.contains(broker) && end(broker).compareTo(end(survivor)) > 0) {
                        copyLogOfBroker();
                        source = broker;
                    }
                }
                default -> {}
            }
            return Math.min(lastApplied(List.of(source)), end(survivor).offset() - 1);
        }

        private void loseEndOfLog() throws IOException {
            SimDisk disk = survivor.machine.disk();
            Path segment =
                    LOG.resolve(
                            disk.peekNames(LOG).stream()
                                    .filter(name -> name.endsWith(".log"))
                                    .max(Comparator.naturalOrder())
                                    .orElseThrow());
            byte[] bytes = Objects.requireNonNull(disk.peek(segment));
            disk.mount()
                    .writeAtomically(
                            segment,
                            Arrays.copyOf(
                                    bytes, Math.max(0, bytes.length - random.nextInt(1, 500))));
        }

        private void beginTransaction() throws IOException {
            try (MetadataStore store = open(survivor)) {
                ByteBuf batch = Unpooled.buffer();
                var begin = VersionedRecord.of(new BeginTransactionRecord(), 0);
                BatchCodec.writeData(
                        batch,
                        store.end().offset(),
                        store.end().epoch(),
                        cluster.clock.wallMs(),
                        List.of(begin));
                store.log().append(batch);
                store.log().flush();
            }
        }

        private void copyLogOfBroker() throws IOException {
            Disk disk = survivor.machine.disk().mount();
            for (String name : survivor.machine.disk().peekNames(LOG)) {
                if (!name.equals("quorum-state")) {
                    disk.delete(LOG.resolve(name));
                }
            }
            for (String name : broker.machine.disk().peekNames(LOG)) {
                if (!name.equals("quorum-state")) {
                    disk.writeAtomically(
                            LOG.resolve(name),
                            Objects.requireNonNull(broker.machine.disk().peek(LOG.resolve(name))));
                }
            }
        }

        private OffsetAndEpoch end(ClusterNode node) throws IOException {
            try (MetadataStore store = open(node)) {
                return store.end();
            }
        }

        private MetadataStore open(ClusterNode node) throws IOException {
            var environment =
                    new NodeEnvironment(
                            cluster.clock,
                            cluster.tasks,
                            new HandleCache(node.machine.disk().mount(), 1_000),
                            random);
            return StoredImage.open(cluster.setup.config(node.id), environment);
        }

        private void recoverUntilCrash() throws IOException {
            SimDisk disk = survivor.machine.disk();
            try {
                recover(() -> disk.crashIn(random.nextInt(1, DISK_CALLS_MAX)));
            } catch (NodeCrashed _) {
                // The operator runs the command again.
            }
            disk.cancelCrash();
            disk.cutPower();
        }

        private void recoverUnlessFinished() throws IOException {
            try {
                recover(() -> {});
            } catch (RefusalException e) {
                assertThat(e).hasMessageContaining("already the only voter");
            }
        }

        private void recover(Runnable beforeWriting) throws IOException {
            try (MetadataStore store = open(survivor)) {
                Recovery recovery =
                        Recovery.plan(
                                store,
                                cluster.setup.config(survivor.id),
                                survivor.directoryId(survivor.metadataLogDir()),
                                namesLost ? lostBrokers() : null);
                if (plan == null) {
                    plan = recovery.outcomes();
                }
                beforeWriting.run();
                recovery.writeTo(store, cluster.clock.wallMs());
            }
        }

        private Set<Integer> lostBrokers() {
            return IntStream.range(1, BROKER)
                    .filter(cluster.fleet::isLost)
                    .boxed()
                    .collect(Collectors.toSet());
        }

        /// Follows the advice of a broker whose log was longer, but was not copied.
        private boolean removeLogIfAhead(Throwable failure) {
            broker.beforeStart(disk -> {
                disk.deleteTree(LOG);
                return true;
            });
            return String.valueOf(failure.getMessage()).contains("move this directory to a backup");
        }

        private void check(List<Written> known) {
            await("the remaining nodes serve", cluster.state::isServing);
            await(
                    "both have the same brokers",
                    () -> broker.image().brokers().equals(survivor.image().brokers()));
            Objects.requireNonNull(plan)
                    .forEach((outcome, partitions) ->
                            partitions.forEach(id -> check(id, outcome, known)));
        }

        private void check(TopicPartition id, Outcome outcome, List<Written> known) {
            if (outcome == Outcome.LOST
                    || partition(id).replicas().stream().allMatch(cluster.fleet::isLost)) {
                return;
            }
            // After an unclean restart, even a replica that was in sync waits for fenced brokers.
            if (outcome == Outcome.UNDECIDED || !namesLost) {
                electUncleanly(id);
            }
            await(id + " has a leader", () -> isInSync(partition(id)));
            for (ClusterNode node : cluster.fleet.all()) {
                if (cluster.fleet.isLost(node.id)
                        && node.lastImage().topics().partition(id.topic(), id.partition())
                                instanceof PartitionRegistration seen) {
                    ViolationException.check(
                            partition(id).leaderEpoch() > seen.leaderEpoch(),
                            REUSES_NO_EPOCH,
                            "clients of %s have seen epoch %d of %s",
                            node,
                            seen.leaderEpoch(),
                            id);
                }
            }
            if (outcome == Outcome.COMPLETE) {
                DirectWrites.checkStored(
                        cluster.node(partition(id).leader()),
                        known.stream().filter(record -> record.partition().equals(id)).toList(),
                        RestartWorld.ACKNOWLEDGED_RECORDS_SURVIVE);
            }
        }

        /// The admin client may send a request to a lost broker.
        private void electUncleanly(TopicPartition id) {
            for (int attempt = 0;
                    attempt < ELECTIONS_MAX && !partition(id).hasLeader();
                    attempt++) {
                admin.electUncleanly(id);
                var _ = cluster.timeline.runUntil(() -> partition(id).hasLeader(), 1_000);
            }
        }

        private boolean isInSync(PartitionRegistration partition) {
            return partition.hasLeader()
                    && partition.replicas().stream()
                            .allMatch(
                                    id -> cluster.fleet.isLost(id) != partition.isr().contains(id));
        }

        private PartitionRegistration partition(TopicPartition id) {
            return Objects.requireNonNull(
                    survivor.image().topics().partition(id.topic(), id.partition()));
        }

        private void await(String goal, BooleanSupplier condition) {
            ViolationException.check(
                    cluster.timeline.runUntil(condition, TIMEOUT_MS),
                    ENDS_WITH_LEADERS,
                    "timed out waiting until %s",
                    goal);
        }
    }
}

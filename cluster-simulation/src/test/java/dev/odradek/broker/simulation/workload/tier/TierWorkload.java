package dev.odradek.broker.simulation.workload.tier;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.SimObjectStore;
import dev.odradek.broker.simulation.node.StoreFaults;
import dev.odradek.broker.simulation.node.StoredSegments;
import dev.odradek.broker.simulation.workload.slow.LatencyProbe;
import dev.odradek.broker.simulation.workload.slow.PartitionHealth;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Makes the shared topics tiered, on an object store with [StoreFaults]. A [HistoryReader] returns
/// to old records, and a [TierAdmin] interferes. The healed cluster must reach the state of
/// [HealedTier], and every replica must serve all its records.
public final class TierWorkload implements Workload {
    public static final NamedInvariant STOPS_PROMPTLY = NamedInvariant.of("StopsDespiteTheStore");
    public static final NamedInvariant BUFFERS_RELEASED = NamedInvariant.of("ReadBuffersReleased");

    private static final long PROGRESS_TIMEOUT_MS = 120_000;
    private static final long READS_MS_MAX = 20;
    private static final long STOP_MS_MAX = 10_000;
    private static final long CHECK_MS = 500;
    private static final int FINAL_READ_ATTEMPTS = 100;
    private static final long WRITE_GAP_MS_MAX = 400;
    private static final int RECORDS_MAX = 15;
    private static final long FIRST_UNREGISTERED_PRODUCER_ID = 1_000_000;
    private static final int UNREGISTERED_PRODUCERS = 8;
    private static final int FIRST_PROBE_PRODUCER = 100;

    private final SimCluster cluster;
    private final Topics topics;
    private final TierPlan plan;
    private final SplittableRandom random;
    private final StoredSegments stored = new StoredSegments();
    private final TierLedger ledger;
    private final StoreFaults storeFaults;
    private final HealedTier healed;
    private final TierAdmin admin;
    private final HistoryReader reader;
    private final ClusterClient client;
    private final List<LatencyProbe> probes = new ArrayList<>();
    private short nextProducerEpoch;
    private boolean isStopped;

    public static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        var plan = TierPlan.draw(scenario, random);
        setup.settings.putAll(plan.brokerConfigs());
        setup.topicConfigs.putAll(plan.topicConfigs());
        if (scenario.has(Trait.SHORT_CATALOG_TIMEOUT)) {
            setup.settings.put("rlmm.config.remote.log.metadata.consume.wait.ms", "300");
        }
        setup.timeoutMs = Math.max(setup.timeoutMs, PROGRESS_TIMEOUT_MS);
        if (scenario.has(Trait.FLUSHES)
                && !scenario.hasAny(
                        Trait.TRANSACTIONS, Trait.GROUPS, Trait.SHARE_GROUPS, Trait.COMPACTION)) {
            // Only the tiered topics flush each record, so the remote log metadata must make itself
            // durable.
            setup.settings.put("log.flush.interval.messages", Long.toString(Long.MAX_VALUE));
            setup.topicConfigs.put("flush.messages", "1");
        }
        return (cluster, topics) -> new TierWorkload(cluster, topics, plan);
    }

    private TierWorkload(SimCluster cluster, Topics topics, TierPlan plan) {
        this.cluster = cluster;
        this.topics = topics;
        this.plan = plan;
        this.random = cluster.newRandom();
        this.ledger = new TierLedger(cluster, plan, stored);
        this.storeFaults =
                new StoreFaults(cluster.operator, cluster.setup.layout.nodes(), random.split());
        var store =
                new SimObjectStore(
                        cluster.tasks.queue("store", Integer.MAX_VALUE),
                        storeFaults,
                        stored,
                        random.split());
        this.healed = new HealedTier(cluster.state, plan, ledger, store, stored);

        this.reader =
                new HistoryReader(cluster.newClient(), ledger, cluster.events, random.split());
        this.admin = new TierAdmin(cluster, topics, plan, ledger, reader);
        this.client = cluster.newClient();

        cluster.note(plan + ", " + storeFaults);
        storeFaults.notes(cluster::note);
        store.notes(cluster::note);
        ledger.notes(cluster::note);
        cluster.setup.layout.brokerIds().forEach(id -> cluster.node(id).connectTo(store));
        cluster.timeline.afterEachStep(ledger::inspect);
    }

    @Override
    public void prepare() {
        admin.createTopic();
        topics.awaitReady();
    }

    @Override
    public void begin() {
        writeToRecreatedTopic();
        admin.begin();
        reader.begin();
        storeFaults.begin();
        if (plan.hasOnlyStoreFaults()) {
            topics.partitions().forEach(this::addProbe);
        }
    }

    private void addProbe(TopicPartition partition) {
        TopicImage topic = requireNonNull(cluster.state.image().topics().topic(partition.topic()));
        PartitionRegistration replicas = requireNonNull(topic.partition(partition.partition()));
        var target =
                new PartitionHealth(
                        partition,
                        topic.id(),
                        replicas.leader(),
                        replicas.replicas(),
                        replicas.replicas());
        probes.add(
                new LocalTrafficProbe(
                        target,
                        FIRST_PROBE_PRODUCER + probes.size(),
                        cluster.newClient(),
                        ledger,
                        random.split()));
        probes.getLast().begin();
    }

    private void writeToRecreatedTopic() {
        if (isStopped) {
            return;
        }
        for (Replica replica : ledger.replicas()) {
            if (replica.local().isLeader()
                    && replica.partition().id.topic().equals(TierAdmin.RECREATED_TOPIC)) {
                writeOnce(replica, 1 + random.nextInt(RECORDS_MAX));
            }
        }
        client.loop().schedule(random.nextLong(WRITE_GAP_MS_MAX), this::writeToRecreatedTopic);
    }

    /// Writes without a retry. Each batch has a new producer epoch, so it does not depend on
    /// earlier ones, and still leaves producer state.
    private void writeOnce(Replica leader, int count) {
        long producerId = FIRST_UNREGISTERED_PRODUCER_ID + random.nextInt(UNREGISTERED_PRODUCERS);
        var batch = new ClientBatch(null, producerId, nextProducerEpoch++, 0, 0, count);
        ProduceRequest request =
                batch.request(
                        leader.local().topicPartition(),
                        leader.local().topicId(),
                        client.timestampMs());
        client.send(
                ClusterPlan.brokerAddress(leader.node().id),
                Apis.PRODUCE,
                _ -> request.acks((short) 1),
                _ -> {});
    }

    @Override
    public void end() {
        isStopped = true;
        admin.end();
        reader.end();
        storeFaults.heal();
        for (LatencyProbe probe : probes) {
            probe.end();
            cluster.events.count(TierEvent.LOCAL_REQUEST_TIMED, probe.served());
        }
        // Retention is checked against one clock.
        cluster.fleet.all().forEach(node -> node.machine.skewWallMs(0));
    }

    @Override
    public void checkRecovered() {
        ledger.settle();
        healed.check();
    }

    @Override
    public void check() {
        if (plan.losesCheckpoints()
                && !Exemption.REMOTE_EPOCHS_AMBIGUOUS.appliesIf(
                        ledger.mayBeDisabled()
                                || ledger.partitions().stream()
                                        .anyMatch(ObservedPartition::hasLost))) {
            loseCheckpoints();
        }
        readEverything();
        countEvents();
    }

    /// Restarts a broker of the healed cluster without some of its checkpoints.
    private void loseCheckpoints() {
        List<Replica> replicas = ledger.replicas();
        ClusterNode node = replicas.get(random.nextInt(replicas.size())).node();
        if (Exemption.LOG_START_KNOWN_ONLY_LOCALLY.appliesIf(
                replicas.stream()
                        .anyMatch(each ->
                                each.node().equals(node)
                                        && (ledger.startsAfterLeader(each)
                                                || isOnlyRecordOfStart(each))))) {
            return;
        }
        node.stop();
        cluster.timeline.await(() -> !node.machine.isRunning(), "the broker stops");
        SimDisk disk = node.machine.disk();
        List<Path> intact =
                node.logDirs().stream().filter(path -> !disk.volumeOf(path).isBroken()).toList();
        LostCheckpoints.deleteSome(disk.mount(), intact, random);
        ledger.onCheckpointsLost();

        cluster.durability.onLogStartsLost(node);
        cluster.ledger.onEpochFilesDeleted(node);
        cluster.events.count(TierEvent.CHECKPOINTS_LOST);
        node.start();
        cluster.timeline.awaitPassing(
                CHECK_MS,
                () -> {
                    cluster.fleet.checkRecovered();
                    healed.check();
                });
    }

    /// Whether an only replica starts after records that expired before they were copied.
    private boolean isOnlyRecordOfStart(Replica replica) {
        return replica.log().logStartOffset() > 0
                && ledger.replicas().stream()
                                .filter(each -> each.partition().equals(replica.partition()))
                                .count()
                        == 1
                && new CatalogReplay(cluster.state)
                        .segments().stream()
                                .noneMatch(each ->
                                        each.partition().equals(replica.partition().id)
                                                && each.state() == SegmentState.COPY_FINISHED);
    }

    private void readEverything() {
        Map<ClusterNode, CatchUpRead> reads = new LinkedHashMap<>();
        for (Replica replica : ledger.replicas()) {
            reads.computeIfAbsent(
                            replica.node(),
                            node ->
                                    new CatchUpRead(
                                            client,
                                            node,
                                            FINAL_READ_ATTEMPTS,
                                            cluster.events,
                                            random.split()))
                    .add(replica, replica.log().logStartOffset());
        }
        reads.values()
                .forEach(read ->
                        read.run(() ->
                                ViolationException.check(
                                        read.isComplete(),
                                        ObservedPartition.COMMITTED_READABLE,
                                        "the healed cluster does not serve %s",
                                        read)));
        cluster.timeline.await(
                () -> reads.values().stream().allMatch(CatchUpRead::isComplete),
                "all replicas are read");
        ledger.checkReplicas();
    }

    private void countEvents() {
        ledger.noteDeletedTopics();
        cluster.events.count(TierEvent.SEGMENT_DELETED, stored.deletions());
        for (ObservedPartition partition : ledger.partitions()) {
            long copies = stored.copies(partition.id);
            cluster.events.count(TierEvent.SEGMENT_COPIED, copies);
            cluster.events.count(TierEvent.LOG_FORKED, partition.hasLost() ? 1 : 0);
            cluster.events.count(
                    TierEvent.DELETED_TOPIC_REMOVED,
                    partition.isTopicDeleted() && copies > 0 ? 1 : 0);
        }
    }

    /// Stops the brokers while they serve remote reads, in some runs from a store that hangs.
    @Override
    public void checkShutdown() {
        if (plan.hasLateTopic()) {
            new LateTopic(cluster, topics.admin, stored)
                    .run(() -> ledger.partitions().forEach(ObservedPartition::endObservation));
        }
        boolean hangs = random.nextInt(3) == 0;
        if (hangs) {
            storeFaults.hang();
        }
        reader.read();
        cluster.timeline.runFor(random.nextLong(READS_MS_MAX));
        List<Replica> replicas = ledger.replicas();
        List<ClusterNode> brokers = replicas.stream().map(Replica::node).distinct().toList();
        brokers.forEach(ClusterNode::stop);
        ViolationException.check(
                cluster.timeline.runUntil(
                        () -> brokers.stream().noneMatch(node -> node.machine.isRunning()),
                        STOP_MS_MAX),
                STOPS_PROMPTLY,
                "a broker is still running %d ms after it began to close",
                STOP_MS_MAX);
        for (Replica replica : replicas) {
            long heldBytes = replica.local().remote().reader().bufferBytes();
            ViolationException.check(
                    heldBytes == 0 || Exemption.DOWNLOAD_HANGS_AT_SHUTDOWN.appliesIf(hangs),
                    BUFFERS_RELEASED,
                    "%s has closed without releasing %d bytes of remote reads",
                    replica.node(),
                    heldBytes);
        }
    }
}

package dev.odradek.broker.simulation;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.metadata.Feature;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster with clients, determined by a seed. It runs for a while with faults and is then
/// healed, after which all writes and reads must complete within a time limit.
final class ClusterWorld implements SimulatedRun {
    static final String PROGRESS = "ProgressWhenHealed";

    static final String TRANSACTIONS_END = "TransactionsEnd";

    private static final long FAULTS_MS = 60_000;
    private static final long PROGRESS_TIMEOUT_MS = 60_000;
    private static final long WRITE_GAP_WITH_TRANSACTIONS_MS = 200;
    private static final int TOPICS_MAX = 3;
    private static final int PARTITIONS_MAX = 4;
    private static final int RECORDS_MAX = 5;
    private static final int APPLICATIONS_MAX = 4;
    private static final long NANOS_PER_MS = 1_000_000;
    private static final String TOPIC = "topic";
    private static final int SHARE_PARTITIONS_MAX = 4;

    private final SplittableRandom workload;
    private final SimTasks tasks;
    private final SimNetwork network;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final ClusterState cluster = new ClusterState(nodes);
    private final ClusterPlan plan;
    private final FaultSwarm faults;
    private final ClusterClient client;
    private final History history = new History();
    private final List<IdempotentProducer> producers = new ArrayList<>();
    private final List<TopicPartition> partitions = new ArrayList<>();
    private boolean writes = true;
    private final ClusterAdmin admin;
    private final ReplicationLedger ledger;
    private final Timeline timeline;
    private final short transactionVersion;
    private final TransactionalWork transactions;
    private final @Nullable GroupWork groups;
    private final @Nullable RollingUpgrade upgrade;
    private final List<SharePartitionWork> shares = new ArrayList<>();
    private final List<ShareGroupHistory> shareGroups = new ArrayList<>();
    private @Nullable RecordDeletions deletions;
    private @Nullable ShareGroupLifecycle recreated;
    private @Nullable DeadLetterWork deadLetters;

    /// @param maxBrokers the maximum number of brokers, at least 1
    /// @param kind the kind of clients; the same seed gives a different run for each kind
    ClusterWorld(long seed, int maxBrokers, ClientKind kind) {
        var root = new SplittableRandom(seed);
        var clock = new SimClock();
        this.tasks = new SimTasks(clock, root.split());
        this.network = new SimNetwork(tasks, root.split());
        this.workload = root.split();
        SplittableRandom shape = root.split();
        this.plan = ClusterPlan.draw(shape, maxBrokers);
        MetadataOrder order = shape.nextInt(4) == 0 ? MetadataOrder.ANY : MetadataOrder.JOURNALLED;
        TaskQueue operator = tasks.queue("operator", Integer.MAX_VALUE);
        this.timeline = new Timeline(tasks, clock, operator, PROGRESS_TIMEOUT_MS, this::inspect);
        boolean hasDeadLetters = kind == ClientKind.SHARING && DeadLetterWork.isEnabledFor(seed);
        for (int id = 1; id <= plan.nodes(); id++) {
            nodes.add(
                    new ClusterNode(
                            id,
                            machine(ClusterPlan.host(id), root, order),
                            plan.config(
                                    id, hasDeadLetters ? DeadLetterWork.BROKER_CONFIGS : Map.of()),
                            root.split(),
                            operator,
                            plan.flushes(),
                            timeline::fail));
        }
        this.faults =
                new FaultSwarm(
                        tasks,
                        network,
                        nodes.stream().map(node -> node.machine).toList(),
                        survivableFaults(kind),
                        cluster,
                        root.split());
        List<PeerAddress> bootstrap = plan.bootstrap();
        SimMachine clients = machine("client", root, order);
        this.client = new ClusterClient(clients, bootstrap, root.split(), VersionCap.STABLE);
        this.admin =
                new ClusterAdmin(
                        client,
                        plan,
                        root.split(),
                        !faults.has(FaultKind.LONE_POWER_CUT),
                        this::onPartition);
        this.ledger = new ReplicationLedger(nodes);
        List<SimMachine> bystanders = new ArrayList<>(List.of(clients));
        List<ClusterClient> transactionClients = new ArrayList<>();
        ClientKind clientKind = kind;
        if (kind == ClientKind.UPGRADING) {
            SimMachine machine = machine("upgrade", root, order);
            bystanders.add(machine);
            var operatorClient =
                    new ClusterClient(machine, bootstrap, root.split(), VersionCap.STABLE);
            this.upgrade =
                    new RollingUpgrade(cluster, plan, operatorClient, root.split(), timeline::fail);
            clientKind = root.nextBoolean() ? ClientKind.TRANSACTIONAL : ClientKind.IN_GROUPS;
        } else {
            this.upgrade = null;
        }
        if (clientKind == ClientKind.TRANSACTIONAL) {
            this.transactionVersion =
                    upgrade == null
                            ? (short) Math.min(root.nextInt(6), 2)
                            : upgrade.initialLevel(Feature.TRANSACTION_VERSION.featureName());
            for (VersionCap cap :
                    transactionVersion < 2
                            ? List.of(TransactionalWork.OLDER_CLIENT)
                            : List.of(TransactionalWork.OLDER_CLIENT, VersionCap.STABLE)) {
                SimMachine machine = machine("transactions" + bystanders.size(), root, order);
                bystanders.add(machine);
                transactionClients.add(new ClusterClient(machine, bootstrap, root.split(), cap));
            }
        } else {
            this.transactionVersion = 0;
        }
        this.transactions = new TransactionalWork(transactionClients, history, root.split());
        boolean isSharing = kind == ClientKind.SHARING;
        if (clientKind == ClientKind.IN_GROUPS || isSharing) {
            List<ClusterClient> groupClients = new ArrayList<>();
            for (int i = 0; i < GroupWork.CLIENTS; i++) {
                SimMachine machine = machine("groups" + i, root, order);
                bystanders.add(machine);
                groupClients.add(
                        new ClusterClient(machine, bootstrap, root.split(), VersionCap.STABLE));
            }
            this.groups =
                    new GroupWork(
                            client.loop(),
                            groupClients,
                            IntStream.range(0, TOPICS_MAX).mapToObj(i -> TOPIC + i).toList(),
                            root.split(),
                            () -> clients.clock().nanoTime() / NANOS_PER_MS,
                            isSharing ? this::newShareGroup : null);
            groups.useClassicUntil(this::isUpgraded);
        } else {
            this.groups = null;
        }
        if (isSharing) {
            addShareWork(root.split());
            SimMachine deleting = machine("deletions", root, order);
            SimMachine recreating = machine("recreations", root, order);
            bystanders.addAll(List.of(deleting, recreating));
            this.deletions =
                    new RecordDeletions(
                            new ClusterClient(deleting, bootstrap, root.split(), VersionCap.STABLE),
                            history,
                            partitions,
                            shareGroups,
                            root.split());
            this.recreated =
                    new ShareGroupLifecycle(
                            new ClusterClient(
                                    recreating, bootstrap, root.split(), VersionCap.STABLE),
                            nodes,
                            TOPIC + 0,
                            root.split());
        }
        if (hasDeadLetters) {
            SimMachine machine = machine("dead-letters", root, order);
            bystanders.add(machine);
            this.deadLetters =
                    new DeadLetterWork(
                            new ClusterClient(machine, bootstrap, root.split(), VersionCap.STABLE),
                            shareGroups);
        }
        faults.clientMachines(bystanders);
    }

    private ShareGroupHistory newShareGroup(String groupId) {
        var bounds =
                new ShareGroupHistory.Bounds() {
                    @Override
                    public long highWatermark(Uuid topicId, int partition) {
                        return ledger.committed(topicId, partition);
                    }

                    @Override
                    public int partitionCount(String topic) {
                        return admin.partitionsRequested(topic);
                    }
                };
        shareGroups.add(new ShareGroupHistory(groupId, history, cluster::leaderEpoch, bounds));
        return shareGroups.getLast();
    }

    /// Adds workloads in which brokers act as share-partition leaders.
    private void addShareWork(SplittableRandom random) {
        TaskQueue elections = tasks.queue("share-elections", Integer.MAX_VALUE);
        int count = 1 + random.nextInt(SHARE_PARTITIONS_MAX);
        for (int i = 0; i < count; i++) {
            shares.add(new SharePartitionWork("state" + i, nodes, elections, random.split()));
        }
    }

    private SimMachine machine(String name, SplittableRandom root, MetadataOrder order) {
        return new SimMachine(tasks, network, name, root.split(), order);
    }

    /// Returns the kinds of fault that the cluster's configuration guarantees to survive.
    private Set<FaultKind> survivableFaults(ClientKind kind) {
        Set<FaultKind> kinds = plan.survivableFaults();
        if (kind == ClientKind.UPGRADING) {
            // Without ELR, a replica that has lost unflushed records may be elected.
            kinds.remove(FaultKind.LONE_POWER_CUT);
        }
        return kinds;
    }

    @Override
    public void trace(Consumer<String> lines) {
        lines.accept(plan.toString());
        faults.notes(line -> lines.accept("---- " + line));
        admin.notes(line -> lines.accept("---- " + line));
        if (upgrade != null) {
            upgrade.notes(line -> lines.accept("---- " + line));
        }
        if (Boolean.getBoolean("frames")) {
            network.trace(lines);
        }
    }

    private void inspect() {
        ledger.inspect();
    }

    @Override
    public void run() {
        try {
            runWithFaultsAndHeal();
        } finally {
            tasks.endBlockedTasks();
        }
    }

    private void runWithFaultsAndHeal() {
        if (upgrade == null) {
            Map<String, String> groupConfigs =
                    deadLetters == null ? Map.of() : DeadLetterWork.GROUP_CONFIGS;
            nodes.forEach(node ->
                    node.format(
                            transactionVersion, groups != null, !shares.isEmpty(), groupConfigs));
        } else {
            upgrade.install();
            upgrade.begin();
        }
        nodes.forEach(ClusterNode::start);
        int topics = 1 + workload.nextInt(TOPICS_MAX);
        for (int topic = 0; topic < topics; topic++) {
            admin.createTopic(TOPIC + topic, 1 + workload.nextInt(PARTITIONS_MAX));
        }
        int producerCount = 1 + workload.nextInt(3);
        for (int i = 0; i < producerCount; i++) {
            var producer = new IdempotentProducer(i, client, history, cluster::isNewestLeader);
            producers.add(producer);
            producer.begin();
        }
        scheduleWrite(
                transactions.isDisabled()
                        ? workload.nextLong(5, 200)
                        : WRITE_GAP_WITH_TRANSACTIONS_MS);
        transactions.begin(APPLICATIONS_MAX);
        if (groups != null) {
            groups.begin(topics);
        }
        shares.forEach(SharePartitionWork::begin);
        if (deletions != null && recreated != null) {
            deletions.begin();
            recreated.begin();
        }
        if (deadLetters != null) {
            deadLetters.begin();
        }
        admin.begin(workload.nextLong(500, 10_000));
        faults.begin();
        timeline.runUntil(() -> false, FAULTS_MS);
        faults.heal();
        if (deadLetters != null) {
            // A leader rejects dead-letter records from a broker whose clock is an hour ahead.
            nodes.forEach(node -> node.machine.skewWallMs(0));
        }
        writes = false;
        admin.end();
        boolean created = timeline.runUntil(() -> admin.topics() == topics, PROGRESS_TIMEOUT_MS);
        ViolationException.check(created, PROGRESS, "the topics were not created");
        transactions.end();
        if (groups != null) {
            groups.end();
        }
        shares.forEach(SharePartitionWork::end);
        if (deletions != null && recreated != null) {
            deletions.end();
            recreated.end();
        }
        for (IdempotentProducer producer : producers) {
            partitions.forEach(partition -> producer.write(partition, 1));
        }
        boolean progress =
                timeline.runUntil(
                        () ->
                                cluster.isServing()
                                        && isUpgraded()
                                        && producers.stream().allMatch(IdempotentProducer::isDone)
                                        && history.isAllRead()
                                        && transactions.isDone()
                                        && areGroupsSettled()
                                        && shares.stream().allMatch(SharePartitionWork::isDone)
                                        && isRecreatedGroupServed()
                                        && areDeadLettersComplete()
                                        && cluster.areTransactionsComplete()
                                        && cluster.isInSync(),
                        PROGRESS_TIMEOUT_MS);
        if (!progress && groups != null) {
            groups.checkNothingSkipped();
        }
        ViolationException.check(
                progress,
                brokenLiveness(),
                "%d ms after all faults ended, the cluster has not finished writing, reading"
                        + " and replicating: %s",
                PROGRESS_TIMEOUT_MS,
                this);
        history.check();
        transactions.check();
        new ReplicaContents().check(nodes);
    }

    /// The invariant to report if the healed cluster does not finish its work.
    private String brokenLiveness() {
        if (!cluster.areTransactionsComplete()) {
            return TRANSACTIONS_END;
        } else if (!areGroupsSettled()) {
            return GroupHistory.GROUPS_SETTLE;
        } else if (!areDeadLettersComplete()) {
            return DeadLetterHistory.AT_LEAST_ONCE;
        }
        return isRecreatedGroupServed() ? PROGRESS : ShareGroupLifecycle.RECREATED_GROUPS_SERVED;
    }

    private boolean areDeadLettersComplete() {
        return deadLetters == null || deadLetters.isComplete();
    }

    private boolean isUpgraded() {
        return upgrade == null || upgrade.isDone();
    }

    private boolean isRecreatedGroupServed() {
        return recreated == null || recreated.isDone();
    }

    private boolean areGroupsSettled() {
        return groups == null || groups.isSettled();
    }

    private void scheduleWrite(long meanGapMs) {
        client.loop()
                .schedule(
                        workload.nextLong(2 * meanGapMs),
                        () -> {
                            if (writes && !partitions.isEmpty()) {
                                write(
                                        producers.get(workload.nextInt(producers.size())),
                                        partitions.get(workload.nextInt(partitions.size())));
                            }
                            scheduleWrite(meanGapMs);
                        });
    }

    private void write(IdempotentProducer producer, TopicPartition partition) {
        int count = 1 + workload.nextInt(RECORDS_MAX);
        if (producer.hasRoom(partition)) {
            producer.write(partition, count);
        }
    }

    private void onPartition(TopicPartition partition) {
        partitions.add(partition);
        new PartitionReader(partition, client, history, false).read();
        transactions.onPartition(partition);
        if (!transactions.isDisabled()) {
            new PartitionReader(partition, client, transactions.history(), true).read();
        }
        if (groups != null) {
            groups.onPartition(partition);
        }
    }

    /// Describes the work that the healed cluster has not finished.
    @Override
    public String toString() {
        return ("not serving %s, to be written %s, all read %s, not in sync %s, transactions %s,"
                        + " groups %s, share partitions %s, recreated share group %s,"
                        + " missing dead-letter records %s, upgrade %s")
                .formatted(
                        nodes.stream().filter(node -> !node.isServing()).toList(),
                        producers.stream().filter(producer -> !producer.isDone()).toList(),
                        history.isAllRead(),
                        cluster.notInSync(),
                        transactions,
                        groups,
                        shares.stream().filter(share -> !share.isDone()).toList(),
                        recreated,
                        deadLetters,
                        upgrade);
    }

    /// Returns the number of acknowledged records.
    long acknowledged() {
        return history.acknowledged();
    }

    /// Returns the number of committed transactions.
    long committed() {
        return transactions.committed();
    }

    /// Returns the number of acknowledged writes of share-partition state.
    long shareStateWrites() {
        return shares.stream().mapToLong(SharePartitionWork::acknowledged).sum();
    }

    /// Returns the number of records that were read from the dead-letter topic, without duplicates.
    long deadLetters() {
        return deadLetters == null ? 0 : deadLetters.count();
    }

    @Override
    public long traceHash() {
        return (network.traceHash() * 31 + cluster.diskHash()) * 31 + tasks.steps();
    }
}

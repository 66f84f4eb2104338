package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.peer.VersionCap;
import dev.odradek.broker.simulation.TierEvents.Event;
import dev.odradek.broker.simulation.TierLedger.Replica;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/// The clients of [TierWorld]: producers, readers of old records, and an operator.
final class TierWorkload {
    private static final int PARTITIONS_MAX = 2;
    private static final int RECORDS_MAX = 5;
    private static final long WRITE_GAP_MS_MAX = 200;
    private static final int FIRST_PROBE_PRODUCER = 1;
    private static final long FIRST_UNREGISTERED_PRODUCER_ID = 1_000_000;
    private static final int UNREGISTERED_PRODUCERS = 8;

    private final ClusterState cluster;
    private final TierPlan plan;
    private final TierLedger ledger;
    private final TierEvents events;
    private final Function<VersionCap, ClusterClient> clients;
    private final SplittableRandom random;
    private final History history;
    private final ClusterClient client;
    private final IdempotentProducer producer;
    private final TransactionalWork transactions;
    private final TierAdmin admin;
    private final HistoryReader reader;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<LatencyProbe> probes = new ArrayList<>();
    private final int partitionCount;
    private short nextProducerEpoch;
    private boolean isStopped;

    /// @param clients creates a client on a machine of its own
    /// @param losesNothing see [ClusterAdmin]
    TierWorkload(
            ClusterState cluster,
            TierPlan plan,
            TierLedger ledger,
            TierEvents events,
            Function<VersionCap, ClusterClient> clients,
            boolean losesNothing,
            SplittableRandom random) {
        this.cluster = cluster;
        this.plan = plan;
        this.ledger = ledger;
        this.events = events;
        this.clients = clients;
        this.random = random;
        this.partitionCount = 1 + random.nextInt(PARTITIONS_MAX);
        this.history = new History(ledger::retainedFrom);
        this.client = clients.apply(VersionCap.STABLE);
        this.producer = new IdempotentProducer(0, client, history, cluster::isNewestLeader);
        this.transactions =
                new TransactionalWork(
                        plan.hasTransactions()
                                ? List.of(clients.apply(TransactionalWork.OLDER_CLIENT), client)
                                : List.of(),
                        history,
                        random.split());
        ClusterClient operator = clients.apply(VersionCap.STABLE);
        this.admin =
                new TierAdmin(
                        new ClusterAdmin(
                                operator,
                                plan.cluster(),
                                random.split(),
                                losesNothing,
                                this::onPartition),
                        operator,
                        plan,
                        ledger,
                        events,
                        random.split());
        this.reader =
                new HistoryReader(clients.apply(VersionCap.STABLE), ledger, events, random.split());
    }

    /// Sets the consumer that receives a trace line for each later operation.
    void notes(Consumer<String> lines) {
        admin.notes(lines);
    }

    void createTopics() {
        admin.createTopics(partitionCount);
        producer.sendOneAtATime();
        producer.begin();
    }

    private void onPartition(TopicPartition partition) {
        if (partition.topic().equals(TierAdmin.TOPIC)) {
            partitions.add(partition);
            transactions.onPartition(partition);
            producer.write(partition, 1);
        }
    }

    /// Whether each partition has committed its first record, so that all replicas are running.
    boolean isReady() {
        return partitions.size() == partitionCount && producer.isDone();
    }

    void begin() {
        scheduleWrite();
        transactions.begin(1);
        admin.begin();
        reader.begin();
        if (plan.hasOnlyStoreFaults()) {
            partitions.forEach(this::addProbe);
        }
    }

    private void addProbe(TopicPartition partition) {
        TopicImage topic = requireNonNull(cluster.image().topics().topic(partition.topic()));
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
                        clients.apply(VersionCap.STABLE),
                        ledger,
                        random.split()));
        probes.getLast().begin();
    }

    private void scheduleWrite() {
        // The transactions and the probes write records of their own.
        long gapMsMax =
                (plan.hasTransactions() || plan.hasOnlyStoreFaults() ? 3 : 1) * WRITE_GAP_MS_MAX;
        client.loop()
                .schedule(
                        random.nextLong(gapMsMax),
                        () -> {
                            if (!isStopped) {
                                write();
                                scheduleWrite();
                            }
                        });
    }

    private void write() {
        int count = 1 + random.nextInt(RECORDS_MAX);
        TopicPartition partition = partitions.get(random.nextInt(partitions.size()));
        if (!plan.hasUncleanElections() && producer.hasRoom(partition)) {
            producer.write(partition, count);
        }
        for (Replica replica : ledger.replicas()) {
            boolean mayLoseRecords =
                    plan.hasUncleanElections()
                            || replica.partition().id.topic().equals(TierAdmin.RECREATED_TOPIC);
            if (mayLoseRecords && replica.local().isLeader() && random.nextBoolean()) {
                writeOnce(replica, 3 * count);
            }
        }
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

    void end() {
        isStopped = true;
        transactions.end();
        admin.end();
        reader.end();
        for (LatencyProbe probe : probes) {
            probe.end();
            events.count(Event.LOCAL_REQUEST_TIMED, probe.served());
        }
    }

    /// Starts one more read of old records.
    void readOnce() {
        reader.read();
    }

    /// Whether all writes are acknowledged.
    boolean isDone() {
        return producer.isDone() && transactions.areApplicationsDone();
    }

    /// Checks the clients' histories. Retention would outrun any consumer, so the committed logs
    /// take the place of one.
    void check() {
        for (ObservedPartition partition : ledger.partitions()) {
            if (partition.id.topic().equals(TierAdmin.TOPIC)) {
                read(partition.id.topicPartition(), partition);
            }
        }
        history.check();
        transactions.check();
    }

    private void read(TopicPartition name, ObservedPartition partition) {
        for (CommittedLog.Batch batch : partition.committed.between(0, Long.MAX_VALUE)) {
            if (batch.status == CommittedLog.Status.MARKER) {
                continue;
            }
            for (long offset = batch.baseOffset; offset < batch.nextOffset; offset++) {
                long value = batch.firstValue + offset - batch.baseOffset;
                history.read(name, value, offset);
                if (batch.status == CommittedLog.Status.VISIBLE) {
                    transactions.history().read(name, value, offset);
                }
            }
        }
    }

    @Override
    public String toString() {
        return producer + ", transactions " + transactions;
    }
}

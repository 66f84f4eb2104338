package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.fault.RecordDeletions;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.sim.Exemption;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// The operator of tiered topics. Each run uses a random subset of the operations, because some of
/// them discard the records on which others would show a fault.
final class TierAdmin {

    /// The topic that is deleted and created again.
    static final String RECREATED_TOPIC = "recreated";

    private static final long GAP_MS_MAX = 2_000;
    private static final long FUTURE_MS_MIN = 30 * 60_000;
    private static final int FUTURE_PRODUCER = 99;
    private static final long REVERT_MS_MAX = 3_000;
    private static final Map<String, String> COPY_DISABLED =
            Map.of(
                    "remote.log.copy.disable",
                    "true",
                    "local.retention.ms",
                    "-2",
                    "local.retention.bytes",
                    "-2");
    private static final Map<String, String> TIERING_DISABLED =
            Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

    private enum Operation {
        REASSIGN,
        ELECT,
        MOVE,
        DELETE_RECORDS,
        DISABLE_COPY,
        DISABLE_TIERING,
        RECREATE,
        WRITE_FUTURE_TIMESTAMP,
        MISUSE_CATALOG,
        SHORTEN_CATALOG
    }

    private final SimCluster cluster;
    private final ClusterAdmin admin;
    private final ClusterClient client;
    private final TierPlan plan;
    private final TierLedger ledger;
    private final SplittableRandom random;
    private final List<Operation> operations = new ArrayList<>();
    private final HistoryReader reader;
    private final CatalogFaults catalogFaults;
    private long futureRecords;
    private boolean isStopped;

    TierAdmin(
            SimCluster cluster,
            Topics topics,
            TierPlan plan,
            TierLedger ledger,
            HistoryReader reader) {
        this.cluster = cluster;
        this.admin = topics.admin;
        this.client = cluster.newClient();
        this.plan = plan;
        this.ledger = ledger;
        this.random = cluster.newRandom();
        this.reader = reader;
        this.catalogFaults = new CatalogFaults(cluster, admin, client);
        topics.history.allowReordering(FUTURE_PRODUCER);
        for (Operation operation : Operation.values()) {
            if (isDrawn(operation)) {
                operations.add(operation);
            }
        }
    }

    private boolean isDrawn(Operation operation) {
        boolean isDisturbed = !plan.hasOnlyStoreFaults();
        return switch (operation) {
            case REASSIGN, ELECT -> isDisturbed && random.nextInt(4) > 0;
            case MOVE -> isDisturbed && cluster.setup.logDirs().size() > 1;
            case DELETE_RECORDS, DISABLE_TIERING -> isDisturbed && random.nextInt(4) == 0;
            case DISABLE_COPY -> random.nextInt(4) == 0;
            case RECREATE, MISUSE_CATALOG -> random.nextInt(3) == 0;
            case WRITE_FUTURE_TIMESTAMP ->
                    random.nextInt(plan.retentionMs() == TierPlan.UNLIMITED ? 2 : 8) == 0;
            case SHORTEN_CATALOG ->
                    isDisturbed && !cluster.setup.faults.isEmpty() && random.nextInt(5) == 0;
        };
    }

    void createTopic() {
        if (operations.contains(Operation.RECREATE)) {
            admin.createTopic(RECREATED_TOPIC, 1, cluster.setup.topicConfigs);
        }
    }

    void begin() {
        client.loop()
                .schedule(
                        random.nextLong(GAP_MS_MAX),
                        () -> {
                            if (!isStopped && !operations.isEmpty()) {
                                List<Replica> replicas = ledger.replicas();
                                if (!replicas.isEmpty()) {
                                    run(
                                            operations.get(random.nextInt(operations.size())),
                                            replicas.get(random.nextInt(replicas.size())));
                                }
                                begin();
                            }
                        });
    }

    void end() {
        isStopped = true;
        giveUpUnlistedRecords();
    }

    /// Follows "When the metadata is missing" in `docs/operating/tiered-storage.md`.
    private void giveUpUnlistedRecords() {
        client.loop().schedule(GAP_MS_MAX, this::giveUpUnlistedRecords);
        if (!Exemption.CATALOG_LOST.appliesIf(ledger.hasCatalogLost())) {
            return;
        }
        var catalog = new CatalogReplay(cluster.state);
        for (Replica replica : ledger.replicas()) {
            if (replica.local().isLeader()) {
                giveUpUnlistedRecords(catalog, replica);
            }
        }
    }

    private void giveUpUnlistedRecords(CatalogReplay catalog, Replica leader) {
        // The catalog may also have lost a deletion, and list a copy that no longer exists.
        long discarded =
                catalog.segments().stream()
                        .filter(copy -> copy.state() == SegmentState.COPY_FINISHED)
                        .filter(copy -> leader.partition().wasDeleted(copy, client.timestampMs()))
                        .mapToLong(copy ->
                                Math.min(copy.endOffset() + 1, leader.log().highWatermark()))
                        .max()
                        .orElse(0);
        if (leader.log().logStartOffset() < discarded) {
            deleteRecords(leader, discarded);
        }
        // A leader that copies closes the gaps of its followers by itself.
        boolean copies = !leader.log().config().tiering().copyDisabled();
        for (Replica each : ledger.replicas()) {
            if ((copies ? each.equals(leader) : each.partition().equals(leader.partition()))
                    && catalog.coverageOf(each).firstGap() instanceof TierCoverage.Gap gap) {
                cluster.note("admin: giving up " + gap + " of " + each);
                cluster.events.count(TierEvent.UNLISTED_RECORDS_GIVEN_UP);
                reader.probe(each, gap);
                client.loop()
                        .schedule(
                                GAP_MS_MAX / 2, () -> deleteRecords(leader, gap.lastOffset() + 1));
            }
        }
    }

    private void run(Operation operation, Replica replica) {
        RemotePartitionId id = replica.partition().id;
        cluster.note("admin: " + operation + " " + replica);
        switch (operation) {
            case REASSIGN -> admin.reassign(id.topic(), id.partition());
            case ELECT -> admin.elect(id.topic(), id.partition());
            case MOVE -> move(replica);
            case DELETE_RECORDS -> deleteRecords(replica);
            case DISABLE_COPY -> alterForAWhile(id.topic(), COPY_DISABLED);
            case DISABLE_TIERING -> {
                ledger.onDisableRequested();
                alterForAWhile(id.topic(), TIERING_DISABLED);
            }
            case WRITE_FUTURE_TIMESTAMP ->
                    ledger.replicas().stream()
                            .filter(each -> each.local().isLeader())
                            .forEach(this::writeFutureTimestamp);
            case MISUSE_CATALOG ->
                    catalogFaults.misuse(!operations.contains(Operation.DISABLE_TIERING));
            case SHORTEN_CATALOG -> catalogFaults.shorten();
            case RECREATE -> {
                admin.deleteTopic(RECREATED_TOPIC);
                later(() -> admin.createTopic(RECREATED_TOPIC, 1, cluster.setup.topicConfigs));
            }
        }
    }

    private void writeFutureTimestamp(Replica leader) {
        var batch =
                new ClientBatch(
                        null,
                        -1,
                        (short) -1,
                        -1,
                        History.value(FUTURE_PRODUCER, futureRecords++),
                        1);
        long timestampMs = client.timestampMs() + random.nextLong(FUTURE_MS_MIN, 2 * FUTURE_MS_MIN);
        client.send(
                ClusterPlan.brokerAddress(leader.node().id),
                Apis.PRODUCE,
                _ ->
                        batch.request(
                                leader.local().topicPartition(),
                                leader.local().topicId(),
                                timestampMs),
                _ -> {});
    }

    private void alterForAWhile(String topic, Map<String, String> configs) {
        admin.alter(topic, configs);
        later(() -> admin.alter(topic, plan.tiered()));
    }

    private void later(Runnable task) {
        client.loop()
                .schedule(
                        random.nextLong(REVERT_MS_MAX),
                        () -> {
                            if (!isStopped) {
                                task.run();
                            }
                        });
    }

    private void move(Replica replica) {
        Path target =
                replica.node().logDirs().stream()
                        .filter(path -> !replica.log().directory().startsWith(path))
                        .findFirst()
                        .orElseThrow();
        admin.move(replica.local().topicPartition(), replica.node().id, target);
    }

    /// The request names its topic, so it could reach a later incarnation of the recreated one.
    private void deleteRecords(Replica replica) {
        TopicPartition partition = replica.local().topicPartition();
        PartitionLog log = replica.log();
        if (!replica.local().isLeader() || partition.topic().equals(RECREATED_TOPIC)) {
            return;
        }
        long offset =
                random.nextLong(
                        log.logStartOffset(),
                        1 + (random.nextBoolean() ? log.localStartOffset() : log.highWatermark()));
        deleteRecords(replica, offset);
    }

    private void deleteRecords(Replica replica, long offset) {
        TopicPartition partition = replica.local().topicPartition();
        cluster.durability.onDeleteRecords(partition, offset);
        cluster.events.count(TierEvent.RECORDS_DELETED);
        client.send(
                ClusterPlan.brokerAddress(replica.node().id),
                Apis.DELETE_RECORDS,
                _ -> RecordDeletions.request(partition, offset),
                _ -> {});
    }
}

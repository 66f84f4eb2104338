package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.fault.RecordDeletions;
import dev.odradek.broker.simulation.invariant.Lineage;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs share groups on the shared topics, deletes records under them, and lets brokers act as
/// share-partition leaders.
public final class ShareWorkload implements Workload {
    static final List<String> GROUP_IDS = List.of("share0", "share1");

    private static final int SHARE_PARTITIONS_MAX = 4;

    private final SimCluster cluster;
    private final Topics topics;
    private final List<ShareGroupHistory> histories = new ArrayList<>();
    private final List<SharePartitionWork> leaders = new ArrayList<>();
    private final GroupWork groups;
    private final RecordDeletions deletions;
    private final boolean deletesRecords;
    private final ShareGroupLifecycle recreated;
    private @Nullable DeadLetterWork deadLetters;

    public static Factory plan(Scenario scenario, ClusterSetup setup) {
        boolean hasDeadLetters = scenario.has(Trait.DEAD_LETTERS);
        for (String groupId : GROUP_IDS) {
            var configs = new TreeMap<>(hasDeadLetters ? DeadLetterWork.GROUP_CONFIGS : Map.of());
            if (groupId.equals(ShareGroupHistory.EARLIEST_GROUP)) {
                configs.put("share.auto.offset.reset", "earliest");
            }
            setup.groupConfigs.put(groupId, configs);
        }
        if (hasDeadLetters) {
            setup.settings.putAll(DeadLetterWork.BROKER_CONFIGS);
        }
        return (cluster, topics) -> new ShareWorkload(cluster, topics, scenario);
    }

    private ShareWorkload(SimCluster cluster, Topics topics, Scenario scenario) {
        this.deletesRecords = scenario.has(Trait.RECORD_DELETIONS);
        this.cluster = cluster;
        this.topics = topics;
        this.groups = new GroupWork(cluster, GROUP_IDS, this::newHistory);
        this.deletions = deletionsInFlight(cluster, topics, histories);
        this.recreated =
                new ShareGroupLifecycle(
                        cluster.newClient(),
                        cluster.state.nodes(),
                        Topics.FIRST,
                        cluster.newRandom());
        this.deadLetters =
                scenario.has(Trait.DEAD_LETTERS)
                        ? new DeadLetterWork(cluster.newClient(), histories)
                        : null;
        for (int i = cluster.newRandom().nextInt(SHARE_PARTITIONS_MAX); i >= 0; i--) {
            leaders.add(
                    new SharePartitionWork(
                            "state" + i,
                            cluster.fleet.all(),
                            cluster.operator,
                            cluster.newRandom()));
        }
        topics.onPartition(groups::onPartition);
        cluster.durability.onLoss(this::onLoss);
    }

    private void onLoss(TopicPartition partition, long fromOffset) {
        String topic = partition.topic();
        if (Exemption.GROUP_STATE_LOST.appliesIf(
                topic.equals(InternalTopics.GROUP_OFFSETS)
                        || topic.equals(InternalTopics.SHARE_GROUP_STATE))) {
            groups.abandon();
            recreated.abandon();
            leaders.forEach(SharePartitionWork::abandon);
            leaders.clear();
            abandonDeadLetters();
        } else if (Exemption.SHARE_OFFSETS_REUSED.appliesIf(
                ClusterPlan.TOPICS.contains(topic) || topic.equals(DeadLetterWork.TOPIC))) {
            Lineage lineage = cluster.durability.of(partition).orElseThrow().lineage;
            histories.forEach(
                    each -> each.of(partition).truncatedTo(fromOffset, lineage::hasReturned));
            abandonDeadLetters();
        }
    }

    private void abandonDeadLetters() {
        if (deadLetters != null) {
            deadLetters.abandon();
            deadLetters = null;
        }
    }

    private ShareGroupHistory newHistory(String groupId) {
        var bounds =
                new ShareGroupHistory.Bounds() {
                    @Override
                    public long highWatermark(Uuid topicId, int partition) {
                        return cluster.ledger.committed(topicId, partition);
                    }

                    @Override
                    public int partitionCount(String topic) {
                        return topics.admin.partitionsRequested(topic);
                    }
                };
        var history =
                new ShareGroupHistory(
                        groupId,
                        cluster.setup.brokerConfig(),
                        topics.history,
                        cluster.state::leaderEpoch,
                        bounds);
        histories.add(history);
        cluster.durability.onDiscard(
                (partition, offset) -> history.deletedBefore(partition.name, offset));
        return history;
    }

    @Override
    public void begin() {
        groups.begin(topics.count());
        leaders.forEach(SharePartitionWork::begin);
        if (deletesRecords) {
            deletions.begin();
        }
        recreated.begin();
        if (deadLetters != null) {
            deadLetters.begin();
        }
    }

    @Override
    public void end() {
        groups.end();
        leaders.forEach(SharePartitionWork::end);
        deletions.end();
        recreated.end();
    }

    @Override
    public void checkRecovered() {
        groups.checkSettled();
        ViolationException.check(
                deadLetters == null || deadLetters.isComplete(),
                DeadLetterHistory.AT_LEAST_ONCE,
                "dead-letter records are missing: %s",
                deadLetters);
        ViolationException.check(
                recreated.isDone(), ShareGroupLifecycle.RECREATED_GROUPS_SERVED, "%s", recreated);
        ViolationException.check(
                leaders.stream().allMatch(SharePartitionWork::isDone),
                Timeline.PROGRESS,
                "share state is not written: %s",
                leaders);
    }

    @Override
    public void explainTimeout() {
        groups.checkNothingSkipped();
    }

    @Override
    public void check() {
        leaders.forEach(
                each -> cluster.events.count(ClientEvent.SHARE_STATE_WRITTEN, each.acknowledged()));
        cluster.events.count(
                ClientEvent.DEAD_LETTER_READ, deadLetters == null ? 0 : deadLetters.count());
    }

    /// Moves log start offsets into the records that share groups have in flight, as retention does
    /// when a group falls behind.
    ///
    /// @param groups a live view of the share groups, which is not empty once the workload has
    ///   started
    private static RecordDeletions deletionsInFlight(
            SimCluster cluster, Topics topics, List<ShareGroupHistory> groups) {
        SplittableRandom random = cluster.newRandom();
        return new RecordDeletions(
                cluster,
                topics,
                partition ->
                        groups.get(random.nextInt(groups.size())).of(partition).firstUnsettled());
    }
}

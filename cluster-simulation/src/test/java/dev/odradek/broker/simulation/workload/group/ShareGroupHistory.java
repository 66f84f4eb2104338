package dev.odradek.broker.simulation.workload.group;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.share.ShareHistory;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Tracks the deliveries and acknowledgments of a share group in all partitions.
final class ShareGroupHistory {

    /// The group with `share.auto.offset.reset=earliest`. Others have the default, `latest`.
    static final String EARLIEST_GROUP = ShareWorkload.GROUP_IDS.getLast();

    private final String groupId;
    private final int lockMs;
    private final int deliveriesMax;
    private final History written;
    private final Leaders leaders;
    private final Map<TopicPartition, ShareHistory> partitions = new TreeMap<>();
    private final Map<TopicPartition, ShareOutcomes> outcomes = new TreeMap<>();
    private final Bounds bounds;

    /// By topic, the first partition that was added after the group started to read the topic.
    private final Map<String, Integer> firstAdded = new HashMap<>();

    private boolean isCalm;

    /// Current upper bounds, which real members do not know.
    interface Bounds {
        long highWatermark(Uuid topicId, int partition);

        int partitionCount(String topic);
    }

    /// Global knowledge that real members do not have: the epoch in which a broker currently leads
    /// a partition.
    interface Leaders {
        /// @return `ClusterState.NOT_LEADER` if the broker is not the leader
        int epoch(PeerAddress broker, TopicPartition partition);
    }

    /// @param written receives the records that members read, and knows which records exist
    ShareGroupHistory(
            String groupId, BrokerConfig config, History written, Leaders leaders, Bounds bounds) {
        this.groupId = groupId;
        this.lockMs = config.get(ShareGroupSettings.GROUP_SHARE_RECORD_LOCK_DURATION_MS);
        this.deliveriesMax = config.get(ShareGroupSettings.GROUP_SHARE_DELIVERY_COUNT_LIMIT);
        this.written = written;
        this.leaders = leaders;
        this.bounds = bounds;
    }

    ShareHistory of(TopicPartition partition) {
        return partitions.computeIfAbsent(
                partition, _ -> new ShareHistory(groupId + ":" + partition, lockMs, deliveriesMax));
    }

    ShareOutcomes outcomes(TopicPartition partition) {
        return outcomes.computeIfAbsent(
                partition, _ -> new ShareOutcomes(groupId + ":" + partition, deliveriesMax));
    }

    Stream<ShareOutcomes> outcomes() {
        return outcomes.values().stream();
    }

    /// Records that offsets before `offset` may have been deleted from the log.
    void deletedBefore(TopicPartition partition, long offset) {
        of(partition).deletedBefore(offset);
        outcomes(partition).deletedBefore(offset);
    }

    /// Records that a member was assigned partitions of a topic.
    void onAssigned(String topic) {
        firstAdded.computeIfAbsent(topic, bounds::partitionCount);
    }

    /// A fetch response included a partition without an error, so the group has a start offset.
    ///
    /// @param firstAcquired the first record in the response; [Long#MAX_VALUE] if there is none
    void onReady(Uuid topicId, TopicPartition partition, long firstAcquired) {
        boolean isAdded =
                partition.partition()
                        >= firstAdded.getOrDefault(partition.topic(), Integer.MAX_VALUE);
        of(partition)
                .started(() ->
                        isAdded || groupId.equals(EARLIEST_GROUP)
                                ? 0
                                : Math.min(
                                        firstAcquired,
                                        bounds.highWatermark(topicId, partition.partition())));
    }

    History written() {
        return written;
    }

    Leaders leaders() {
        return leaders;
    }

    /// Makes members accept every record from now on.
    void calm() {
        isCalm = true;
    }

    boolean isCalm() {
        return isCalm;
    }

    /// Whether the group has finished every record.
    boolean isSettled() {
        var doneTo = new HashMap<TopicPartition, Long>();
        partitions.forEach((partition, shared) -> doneTo.put(partition, shared.firstUnsettled()));
        return written.isReadBy(doneTo);
    }

    void checkNothingSkipped(long nowMs) {
        partitions.values().forEach(each -> each.checkNothingSkipped(nowMs));
    }

    @Override
    public String toString() {
        return partitions.values().toString();
    }
}

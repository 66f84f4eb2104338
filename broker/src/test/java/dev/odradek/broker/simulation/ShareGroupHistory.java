package dev.odradek.broker.simulation;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.share.ShareHistory;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// What the members of a share group were given and what they have made of it, in all partitions.
final class ShareGroupHistory {
    static final int LOCK_MS = 5_000;
    static final int DELIVERIES_MAX = 5;

    /// The group with `share.auto.offset.reset=earliest`. Others have the default, `latest`.
    static final String EARLIEST_GROUP = GroupWork.GROUP_IDS.getLast();

    private final String groupId;
    private final History written;
    private final Leaders leaders;
    private final Map<TopicPartition, ShareHistory> partitions = new TreeMap<>();
    private final Bounds bounds;

    /// By topic: partitions from this one on were added after the group had begun to read it.
    private final Map<String, Integer> firstAdded = new HashMap<>();

    private boolean isCalm;

    /// Upper bounds at this moment, which members do not know either.
    interface Bounds {
        long highWatermark(Uuid topicId, int partition);

        int partitionCount(String topic);
    }

    /// Knows what members do not: the epoch in which a broker leads a partition at this moment.
    interface Leaders {
        int NONE = -1;

        /// @return [#NONE] when it does not lead it
        int epoch(PeerAddress broker, TopicPartition partition);
    }

    /// @param written takes what members read, and tells what there is
    ShareGroupHistory(String groupId, History written, Leaders leaders, Bounds bounds) {
        this.groupId = groupId;
        this.written = written;
        this.leaders = leaders;
        this.bounds = bounds;
    }

    ShareHistory of(TopicPartition partition) {
        return partitions.computeIfAbsent(
                partition,
                _ -> new ShareHistory(groupId + ":" + partition, LOCK_MS, DELIVERIES_MAX));
    }

    /// A member was assigned partitions of a topic.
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
                .begun(() ->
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

    /// From now on members accept all that they get.
    void calm() {
        isCalm = true;
    }

    boolean isCalm() {
        return isCalm;
    }

    /// Whether the group is done with every record.
    boolean isSettled() {
        var doneTo = new HashMap<TopicPartition, Long>();
        partitions.forEach((partition, shared) -> doneTo.put(partition, shared.firstOpen()));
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

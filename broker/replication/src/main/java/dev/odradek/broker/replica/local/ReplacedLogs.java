package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the stray logs whose replicas were rebuilt elsewhere while this broker was down.
///
/// The metadata alone does not show that such a log is redundant: after an unclean election, it may
/// be the only copy of its records. So a log is deleted only if its partition exists under the same
/// topic ID, is fully replicated, and has a leader whose log continues this one. If the logs
/// diverge, only the segments before that offset are deleted.
@OwnedBy("the metadata queue")
public final class ReplacedLogs {
    private static final Logger log = LoggerFactory.getLogger(ReplacedLogs.class);

    /// Sends requests to other brokers.
    public interface Leaders {
        /// Returns a future that completes on any thread, with an empty response if the request
        /// fails.
        CompletableFuture<OffsetForLeaderEpochResponse> query(
                int leader, OffsetForLeaderEpochRequest request);
    }

    private final LogDirectories logs;
    private final Leaders leaders;
    private final BooleanSupplier isEnabled;
    private final Map<TopicPartition, StrayLog> undecided = new TreeMap<>();
    private final Map<Integer, CompletableFuture<OffsetForLeaderEpochResponse>> queries =
            new TreeMap<>();

    public ReplacedLogs(LogDirectories logs, Leaders leaders, BooleanSupplier isEnabled) {
        this.logs = logs;
        this.leaders = leaders;
        this.isEnabled = isEnabled;
    }

    public void add(List<StrayLog> strays) {
        strays.forEach(stray -> undecided.put(stray.partition(), stray));
    }

    /// Applies the responses that have arrived, and queries the leaders of the remaining logs.
    /// Called periodically.
    void check(ClusterImage image) {
        if (undecided.isEmpty() || !isEnabled.getAsBoolean()) {
            queries.clear();
            return;
        }
        for (var each = queries.values().iterator(); each.hasNext(); ) {
            var query = each.next();
            if (query.isDone()) {
                each.remove();
                onResponse(image, query.join());
            }
        }
        var byLeader = new TreeMap<Integer, OffsetForLeaderEpochRequest>();
        for (StrayLog stray : undecided.values()) {
            PartitionRegistration partition = replacement(image, stray);
            if (partition != null && !queries.containsKey(partition.leader())) {
                append(
                        byLeader.computeIfAbsent(
                                partition.leader(), _ -> new OffsetForLeaderEpochRequest()),
                        stray,
                        partition.leaderEpoch());
            }
        }
        byLeader.forEach((id, request) -> queries.put(id, leaders.query(id, request)));
    }

    /// Returns the log's partition if that is fully replicated, and the log has been renamed.
    private @Nullable PartitionRegistration replacement(ClusterImage image, StrayLog stray) {
        var partition = image.topics().partition(stray.topicId(), stray.partition().partition());
        return partition != null
                        && partition.hasLeader()
                        && partition.isr().size() >= partition.targetReplicas().size()
                        && !logs.changes().isPending(stray.partition())
                ? partition
                : null;
    }

    /// Must be called in the order of the topics.
    private static void append(
            OffsetForLeaderEpochRequest request, StrayLog stray, int currentEpoch) {
        var topics = request.topics();
        String name = stray.partition().topic();
        if (topics.isEmpty() || !topics.getLast().topic().equals(name)) {
            topics.add(new OffsetForLeaderTopic().topic(name));
        }
        topics.getLast()
                .partitions()
                .add(
                        new OffsetForLeaderPartition()
                                .partition(stray.partition().partition())
                                .currentLeaderEpoch(currentEpoch)
                                .leaderEpoch(stray.lastEpoch()));
    }

    private void onResponse(ClusterImage image, OffsetForLeaderEpochResponse response) {
        for (var topic : response.topics()) {
            for (var end : topic.partitions()) {
                StrayLog stray = undecided.get(new TopicPartition(topic.topic(), end.partition()));
                if (stray != null
                        && end.errorCode() == ErrorCode.NONE.code()
                        && replacement(image, stray) != null) {
                    decide(stray, end);
                }
            }
        }
    }

    private void decide(StrayLog stray, OffsetForLeaderEpochResponse.EpochEndOffset end) {
        undecided.remove(stray.partition());
        long sharedEnd = stray.sharedEnd(end.leaderEpoch(), end.endOffset());
        if (sharedEnd >= stray.endOffset()) {
            log.info(
                    "Deleting the stray log of {}, because other replicas have replaced it",
                    stray.partition());
            logs.strays().delete(stray.partition());
        } else {
            log.warn(
                    "Keeping offsets {} to {} in the stray log of {}: the leader does not confirm them, so this may be their only copy. Delete its -stray directory if they are not needed",
                    sharedEnd,
                    stray.endOffset() - 1,
                    stray.partition());
            logs.strays().trim(stray.partition(), sharedEnd);
        }
    }
}

package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.ForgottenTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The copier's side of the fetch session (KIP-227) in which it polls one broker. Requests and
/// responses list only what has changed, so idle partitions add nothing to their size.
///
/// If the broker denies or evicts the session, or a response is lost, the next request is a full
/// one, which asks for a new session.
final class PollSession {
    private static final int NO_SESSION = 0;
    private static final int INITIAL_EPOCH = 0;

    enum Response {
        /// It must list every partition.
        FULL,
        /// It omits the partitions whose last [Result] still holds.
        INCREMENTAL,
        /// The broker no longer has the session, so it says nothing about the omitted partitions.
        SESSION_LOST
    }

    /// The offsets that the broker last reported for a partition.
    record Result(long logStart, long highWatermark, boolean hasTopicId) {
        PartitionData toData() {
            return new PartitionData().logStartOffset(logStart).highWatermark(highWatermark);
        }
    }

    private record Position(LeaderRoute leader, long offset) {}

    private final Map<TopicPartition, Position> positions = new LinkedHashMap<>();
    private final Map<TopicPartition, Result> results = new HashMap<>();
    private int id = NO_SESSION;
    private int sentEpoch;
    private int nextEpoch = INITIAL_EPOCH;

    /// Sets the session fields of a request that polls exactly `partitions`, and returns those that
    /// it must list.
    List<PartitionCopy> prepare(FetchRequest request, List<PartitionCopy> partitions) {
        if (nextEpoch == INITIAL_EPOCH || partitions.stream().anyMatch(this::hasNewTopicId)) {
            nextEpoch = INITIAL_EPOCH;
            positions.clear();
            results.clear();
        }
        var changed = new ArrayList<PartitionCopy>();
        for (PartitionCopy copy : partitions) {
            var position = new Position(copy.route(CopyCall.POLL), copy.offset(CopyCall.POLL));
            if (!position.equals(positions.put(copy.id(), position))) {
                changed.add(copy);
            }
        }
        request.sessionId(id).sessionEpoch(nextEpoch).forgottenTopicsData(forgetExcept(partitions));
        sentEpoch = nextEpoch;
        nextEpoch = INITIAL_EPOCH;
        return changed;
    }

    /// An incremental request cannot replace a topic by another of the same name in all versions.
    private boolean hasNewTopicId(PartitionCopy copy) {
        return positions.get(copy.id()) instanceof Position sent
                && !sent.leader.topicId().equals(copy.route(CopyCall.POLL).topicId());
    }

    private List<ForgottenTopic> forgetExcept(List<PartitionCopy> partitions) {
        var unwanted = new LinkedHashMap<>(positions);
        partitions.forEach(copy -> unwanted.remove(copy.id()));
        var topics = new LinkedHashMap<Map.Entry<String, Uuid>, ForgottenTopic>();
        unwanted.forEach((partition, sent) -> {
            positions.remove(partition);
            results.remove(partition);
            topics.computeIfAbsent(
                            Map.entry(partition.topic(), sent.leader.topicId()),
                            key -> new ForgottenTopic().topic(key.getKey()).topicId(key.getValue()))
                    .partitions()
                    .add(partition.partition());
        });
        return List.copyOf(topics.values());
    }

    Response onResponse(FetchResponse response) {
        boolean hasSession = response.errorCode() == 0 && response.sessionId() != NO_SESSION;
        if (hasSession) {
            id = response.sessionId();
            nextEpoch = sentEpoch == Integer.MAX_VALUE ? 1 : sentEpoch + 1;
        } else if (sentEpoch == INITIAL_EPOCH) {
            // The request has closed the previous session.
            id = NO_SESSION;
        }
        if (sentEpoch == INITIAL_EPOCH) {
            return Response.FULL;
        }
        return hasSession ? Response.INCREMENTAL : Response.SESSION_LOST;
    }

    void onResult(TopicPartition partition, PartitionData data, boolean hasTopicId) {
        if (data.errorCode() == 0 && data.preferredReadReplica() < 0) {
            results.put(
                    partition, new Result(data.logStartOffset(), data.highWatermark(), hasTopicId));
        } else {
            results.remove(partition);
        }
    }

    /// Returns the offsets of a partition that an incremental response omits. If the broker has not
    /// reported any in this session, returns null and gives the session up.
    @Nullable Result onOmitted(TopicPartition partition) {
        Result last = results.get(partition);
        if (last == null) {
            nextEpoch = INITIAL_EPOCH;
        }
        return last;
    }
}

package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.replica.FollowedPartition.Position;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The follower's side of a fetch session. Requests list only what has changed since the previous
/// one, so their cost depends on the active partitions. Source: KIP-227.
@OwnedBy("the fetcher's event loop")
final class ReplicaFetchSession {
    private static final int FIRST_VERSION_WITH_EPOCH = 15;
    private static final int INITIAL_EPOCH = 0;

    private final FetcherSettings settings;
    private final Set<FollowedPartition> changed = new LinkedHashSet<>();
    private final Set<PartitionId> forgotten = new LinkedHashSet<>();
    private int id;
    private int epoch = INITIAL_EPOCH;
    // Whether the leader had no room for a session.
    private boolean sessionDenied;
    private long requests;

    ReplicaFetchSession(FetcherSettings settings) {
        this.settings = settings;
    }

    /// Adds the partition to the next request, because it is new or its position has changed.
    void include(FollowedPartition partition) {
        changed.add(partition);
    }

    /// Removes the partition from the session, even if it is included again before the next
    /// request. The fetcher may ignore its offsets meanwhile, and a leader repeats them only for a
    /// partition that is new to the session.
    void forget(FollowedPartition partition) {
        changed.remove(partition);
        if (partition.sent().leaveSession()) {
            forgotten.add(partition.key());
        }
    }

    /// The number of requests built so far.
    long requests() {
        return requests;
    }

    /// Discards the session, so that the next request is a full fetch of the unpaused partitions in
    /// this order.
    void reset(Collection<FollowedPartition> partitions) {
        id = 0;
        epoch = INITIAL_EPOCH;
        forgotten.clear();
        changed.clear();
        for (FollowedPartition partition : partitions) {
            partition.sent().leaveSession();
            if (partition.state().isFetching()) {
                changed.add(partition);
            }
        }
    }

    /// Processes a response without a top-level error.
    void onResponse(FetchResponse response, Collection<FollowedPartition> partitions) {
        if (response.sessionId() == 0) {
            sessionDenied = id == 0;
            reset(partitions);
        } else if (id == 0) {
            sessionDenied = false;
            id = response.sessionId();
        }
    }

    /// Whether the leader has assigned a session ID. Only then may a second request be sent while
    /// one is in flight.
    boolean isEstablished() {
        return id != 0;
    }

    /// Builds the next request.
    PeerChannel.RequestBuilder<FetchRequest> next(long brokerEpoch) {
        return next(brokerEpoch, settings.bytesMin(), settings.responseBytesMax());
    }

    /// Builds the next request of a paced fetcher, which must not wait for more than `bytesMax`.
    PeerChannel.RequestBuilder<FetchRequest> nextPaced(long brokerEpoch, int bytesMax) {
        return next(brokerEpoch, 1, Math.min(bytesMax, settings.responseBytesMax()));
    }

    private PeerChannel.RequestBuilder<FetchRequest> next(
            long brokerEpoch, int bytesMin, int bytesMax) {
        requests++;
        int requestEpoch = epoch;
        int sessionId = id;
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        var topics = topics();
        var forgottenTopics = forgottenTopics();
        // The leader must not wait if a partition is about to rejoin, or in the first request. Its
        // response carries the session ID, without which no partition can be added during a fetch.
        boolean isPreparatory = !changed.isEmpty() || (id == 0 && !sessionDenied);
        int waitMsMax = isPreparatory ? 0 : settings.waitMsMax();
        return version -> {
            var request =
                    new FetchRequest()
                            .maxWaitMs(waitMsMax)
                            .minBytes(bytesMin)
                            .maxBytes(bytesMax)
                            .sessionId(sessionId)
                            .sessionEpoch(requestEpoch)
                            .topics(topics)
                            .forgottenTopicsData(forgottenTopics);
            if (version >= FIRST_VERSION_WITH_EPOCH) {
                request.replicaState().replicaId(settings.brokerId()).replicaEpoch(brokerEpoch);
            } else {
                request.replicaId(settings.brokerId());
            }
            return request;
        };
    }

    /// Groups only adjacent partitions of a topic, to keep the order in which the leader should
    /// serve them. Those that this request forgets are left for the next one.
    private List<FetchRequest.FetchTopic> topics() {
        List<FetchRequest.FetchTopic> topics = new ArrayList<>();
        FetchRequest.FetchTopic last = null;
        for (var remaining = changed.iterator(); remaining.hasNext(); ) {
            FollowedPartition partition = remaining.next();
            if (forgotten.contains(partition.key())) {
                continue;
            }
            remaining.remove();
            Position position = partition.position();
            partition.sent().onSent(requests, position);
            if (last == null || !last.topicId().equals(partition.key().topicId())) {
                last = new FetchRequest.FetchTopic().topicId(partition.key().topicId());
                topics.add(last);
            }
            last.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(partition.key().partition())
                                    .currentLeaderEpoch(partition.leaderEpoch())
                                    .fetchOffset(position.fetchOffset())
                                    .lastFetchedEpoch(position.lastFetchedEpoch())
                                    .logStartOffset(position.logStartOffset())
                                    .partitionMaxBytes(partition.bytesMax(settings)));
        }
        return topics;
    }

    private List<FetchRequest.ForgottenTopic> forgottenTopics() {
        Map<Object, FetchRequest.ForgottenTopic> topics = new LinkedHashMap<>();
        for (PartitionId key : forgotten) {
            topics.computeIfAbsent(
                            key.topicId(),
                            _ -> new FetchRequest.ForgottenTopic().topicId(key.topicId()))
                    .partitions()
                    .add(key.partition());
        }
        forgotten.clear();
        return new ArrayList<>(topics.values());
    }
}

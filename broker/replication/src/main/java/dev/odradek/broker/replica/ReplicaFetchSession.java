package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.fetch.PipelineTags;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.replica.FollowedPartition.Position;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.FetchRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The follower's side of a fetch session. Requests list only what has changed since the previous
/// one, so their cost depends on the active partitions. Source: KIP-227.
@OwnedBy("the fetcher's event loop")
final class ReplicaFetchSession {
    private static final int FIRST_VERSION_WITH_EPOCH = 15;
    private static final int INITIAL_EPOCH = 0;

    private final FetcherSettings settings;
    private final boolean wantsPipeline;
    private final Predicate<FollowedPartition> isStepwise;
    private final Set<FollowedPartition> changed = new LinkedHashSet<>();
    private final Set<PartitionId> forgotten = new LinkedHashSet<>();
    private int id;
    private int epoch = INITIAL_EPOCH;
    // Whether the leader had no room for a session.
    private boolean sessionDenied;
    private boolean isPipelined;
    private long requests;
    // The number of the last request of the previous session.
    private long resetAfter;

    /// @param isStepwise see [PipelineTags#markStepwise]
    ReplicaFetchSession(
            FetcherSettings settings,
            boolean wantsPipeline,
            Predicate<FollowedPartition> isStepwise) {
        this.settings = settings;
        this.wantsPipeline = wantsPipeline;
        this.isStepwise = isStepwise;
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
        isPipelined = false;
        resetAfter = requests;
        forgotten.clear();
        changed.clear();
        for (FollowedPartition partition : partitions) {
            partition.sent().leaveSession();
            if (partition.state().isFetching()) {
                changed.add(partition);
            }
        }
    }

    /// Whether the request with this number belongs to the current session.
    boolean isCurrent(long request) {
        return request > resetAfter;
    }

    /// Processes a response without a top-level error. The first one decides the kind of session.
    void onResponse(int sessionId, boolean hasReceipt) {
        if (id == 0) {
            id = sessionId;
            sessionDenied = sessionId == 0;
            isPipelined = hasReceipt;
        }
    }

    boolean isPipelined() {
        return isPipelined;
    }

    /// Whether requests carry the [PipelineTags], which they do until the leader has ignored them.
    boolean mayBePipelined() {
        return isPipelined || (wantsPipeline && id == 0);
    }

    /// Whether the request that was just built removes partitions that the next one adds again.
    boolean hasRejoiningPartitions() {
        return !changed.isEmpty();
    }

    /// Whether the leader has assigned a session ID. Only then may a second request be sent while
    /// one is in flight.
    boolean isEstablished() {
        return id != 0;
    }

    /// Builds the next request, which must then be [#signed].
    FetchRequest next() {
        requests++;
        var request =
                new FetchRequest()
                        .minBytes(settings.bytesMin())
                        .maxBytes(settings.responseBytesMax())
                        .sessionId(id)
                        .sessionEpoch(epoch)
                        .topics(topics())
                        .forgottenTopicsData(forgottenTopics());
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        // The leader must not wait if a partition is about to rejoin, or in the first request. Its
        // response carries the session ID, without which no partition can be added during a fetch.
        boolean isPreparatory = hasRejoiningPartitions() || (id == 0 && !sessionDenied);
        return request.maxWaitMs(isPreparatory ? 0 : settings.waitMsMax());
    }

    /// Names this broker as the sender, in the field that the negotiated version has for it.
    PeerChannel.RequestBuilder<FetchRequest> signed(FetchRequest request, long brokerEpoch) {
        return version -> {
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
            var requested =
                    new FetchRequest.FetchPartition()
                            .partition(partition.key().partition())
                            .currentLeaderEpoch(partition.leaderEpoch())
                            .fetchOffset(position.fetchOffset())
                            .lastFetchedEpoch(position.lastFetchedEpoch())
                            .logStartOffset(position.logStartOffset())
                            .partitionMaxBytes(partition.bytesMax(settings));
            if (mayBePipelined() && isStepwise.test(partition)) {
                PipelineTags.markStepwise(requested);
            }
            last.partitions().add(requested);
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

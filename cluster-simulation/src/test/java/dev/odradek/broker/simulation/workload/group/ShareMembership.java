package dev.odradek.broker.simulation.workload.group;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse.TopicPartitions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// A share group member (KIP-932) that behaves like Kafka's clients. It receives its assignment
/// from the coordinator, and has a share session with each broker that leads an assigned partition.
final class ShareMembership implements GroupMember.Membership {
    private static final int JOINING = 0;
    private static final int LEAVING = -1;

    private final GroupMember member;
    private final ClusterClient client;
    private final List<String> topics;
    private final String memberId;
    private final ShareGroupHistory history;
    private final SplittableRandom random;
    private final Map<String, ShareFetcher> fetchers = new TreeMap<>();
    private int epoch = JOINING;
    private boolean hasResponse;
    private List<TopicPartitions> assignment = List.of();

    /// @param topics the topics that the member subscribes to
    ShareMembership(
            GroupMember member,
            ClusterClient client,
            List<String> topics,
            Uuid memberId,
            ShareGroupHistory history) {
        this.member = member;
        this.client = client;
        this.topics = List.copyOf(topics);
        this.memberId = memberId.toString();
        this.history = history;
        this.random = new SplittableRandom(memberId.leastSignificantBits());
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int epoch() {
        return epoch;
    }

    /// The member may replace a stopped process whose connections are closed only now.
    @Override
    public void begin() {
        if (random.nextBoolean()) {
            client.disconnect();
        }
        heartbeat();
    }

    @Override
    public void leave() {
        fetchers.values().forEach(ShareFetcher::leave);
        epoch = LEAVING;
        member.sendToCoordinator(heartbeatRequest(), (_, _) -> {});
    }

    private CoordinatorCall<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>
            heartbeatRequest() {
        return new CoordinatorCall<>(
                Apis.SHARE_GROUP_HEARTBEAT, this::request, ShareGroupHeartbeatResponse::errorCode);
    }

    /// Builds a full heartbeat, which gets a full response, when joining or if the last heartbeat
    /// had no response.
    private ShareGroupHeartbeatRequest request() {
        List<String> names = epoch == JOINING || !hasResponse ? topics : null;
        hasResponse = false;
        return new ShareGroupHeartbeatRequest()
                .groupId(member.groupId())
                .memberId(memberId)
                .memberEpoch(epoch)
                .subscribedTopicNames(names);
    }

    private void heartbeat() {
        member.sendToCoordinator(heartbeatRequest(), this::onResponse);
    }

    private void onResponse(ErrorCode error, ShareGroupHeartbeatResponse response) {
        hasResponse = true;
        if (error != ErrorCode.NONE) {
            // The member is no longer in the group.
            epoch = JOINING;
            assignment = List.of();
            member.schedule(ClusterClient.BACKOFF_MS, this::heartbeat);
            return;
        }
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
            assignment = response.assignment().topicPartitions();
        }
        forAssigned((partition, leader) -> {
            history.onAssigned(partition.topic());
            fetchers.computeIfAbsent(leader.toString(), _ -> newFetcher(leader));
        });
        member.schedule(response.heartbeatIntervalMs(), this::heartbeat);
    }

    private ShareFetcher newFetcher(PeerAddress broker) {
        var fetcher = new ShareFetcher(this, member, client, broker, history, random.split());
        member.schedule(0, fetcher::next);
        return fetcher;
    }

    /// Returns the assigned partitions that a broker leads.
    Set<TopicPartition> assigned(PeerAddress broker) {
        Set<TopicPartition> led = new TreeSet<>();
        forAssigned((partition, leader) -> {
            if (leader.equals(broker)) {
                led.add(partition);
            }
        });
        return led;
    }

    private void forAssigned(BiConsumer<TopicPartition, PeerAddress> action) {
        for (TopicPartitions each : assignment) {
            String topic = nameOf(each.topicId());
            for (int index : each.partitions()) {
                var partition = new TopicPartition(topic, index);
                ClusterClient.Leader leader = client.leader(partition);
                if (leader == null) {
                    client.refresh();
                } else {
                    action.accept(partition, leader.address());
                }
            }
        }
    }

    /// Returns the name of a topic, or an empty string if it is not in the client's metadata yet.
    String nameOf(Uuid topicId) {
        for (String topic : topics) {
            if (client.topicId(topic).equals(topicId)) {
                return topic;
            }
        }
        return "";
    }
}

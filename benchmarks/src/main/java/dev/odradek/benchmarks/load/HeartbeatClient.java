package dev.odradek.benchmarks.load;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Simulates consumer group members that share a connection. Each member joins, acknowledges its
/// assignment immediately as a consumer does, and then sends only plain heartbeats. Source:
/// KIP-848.
public final class HeartbeatClient extends LoadClient {
    private static final int JOINING = 0;
    private static final int LEAVING = -1;
    private static final int REBALANCE_TIMEOUT_MS = 300_000;

    /// Errors from a coordinator that has not loaded its log yet.
    private static final Set<Short> COORDINATOR_NOT_READY =
            Set.of(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code(),
                    ErrorCode.COORDINATOR_NOT_AVAILABLE.code(),
                    ErrorCode.NOT_COORDINATOR.code());

    private final List<String> topics;

    // Guarded by `this`. Each member is in exactly one of these queues.
    private final Queue<Member> urgent = new ArrayDeque<>();
    private final Queue<Member> idle = new ArrayDeque<>();
    private final Queue<Member> inFlight = new ArrayDeque<>();

    /// @param port the broker's port
    /// @param groups the group ID of each member
    /// @param topics the topics that all members subscribe to
    public HeartbeatClient(
            LoadLoop loop, int port, Tally tally, List<String> groups, List<String> topics) {
        super(loop, port, tally);
        this.topics = topics;
        groups.forEach(group -> idle.add(new Member(group)));
    }

    private final class Member {
        private final String group;
        private final String id;
        private int epoch = JOINING;
        private List<ConsumerGroupHeartbeatResponse.TopicPartitions> assigned = List.of();
        // The member's next request. It becomes a plain heartbeat once there is nothing to report.
        private ByteBuffer frame;
        private boolean isUrgent = true;

        Member(String group) {
            this.group = group;
            ThreadLocalRandom random = ThreadLocalRandom.current();
            id = new Uuid(random.nextLong(), random.nextLong()).toString();
            frame = joinRequest();
        }

        private ByteBuffer plainHeartbeat() {
            return Frames.request(Apis.CONSUMER_GROUP_HEARTBEAT, request());
        }

        private ConsumerGroupHeartbeatRequest request() {
            return new ConsumerGroupHeartbeatRequest()
                    .groupId(group)
                    .memberId(id)
                    .memberEpoch(epoch)
                    .rebalanceTimeoutMs(-1)
                    .subscribedTopicNames(null)
                    .topicPartitions(null);
        }

        private ByteBuffer joinRequest() {
            return Frames.request(
                    Apis.CONSUMER_GROUP_HEARTBEAT,
                    request()
                            .rebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                            .subscribedTopicNames(topics)
                            .topicPartitions(List.of()));
        }

        private ByteBuffer assignmentAck() {
            List<ConsumerGroupHeartbeatRequest.TopicPartitions> owned = new ArrayList<>();
            for (var topic : assigned) {
                owned.add(
                        new ConsumerGroupHeartbeatRequest.TopicPartitions()
                                .topicId(topic.topicId())
                                .partitions(topic.partitions()));
            }
            return Frames.request(Apis.CONSUMER_GROUP_HEARTBEAT, request().topicPartitions(owned));
        }

        void leave() {
            epoch = LEAVING;
            assigned = List.of();
            frame = plainHeartbeat();
        }

        /// @return whether the member must send another heartbeat immediately
        boolean handleResponse(ConsumerGroupHeartbeatResponse response) {
            boolean isNewEpoch = response.memberEpoch() != epoch;
            epoch = response.memberEpoch();
            var assignment = response.assignment();
            if (assignment != null && !assignment.topicPartitions().equals(assigned)) {
                assigned = assignment.topicPartitions();
                frame = assignmentAck();
                isUrgent = true;
            } else if (isNewEpoch || isUrgent) {
                frame = plainHeartbeat();
                isUrgent = false;
            }
            return isUrgent;
        }

        int partitions() {
            return assigned.stream().mapToInt(topic -> topic.partitions().size()).sum();
        }
    }

    /// Returns the number of partitions assigned to each member.
    public synchronized List<Integer> partitions() {
        List<Integer> partitions = new ArrayList<>();
        for (Queue<Member> some : List.of(urgent, idle, inFlight)) {
            some.stream()
                    .filter(member -> member.epoch != LEAVING)
                    .forEach(member -> partitions.add(member.partitions()));
        }
        return partitions;
    }

    /// Makes one member leave its group.
    ///
    /// @param dueNanos the time at which the request is due
    public synchronized void leave(long dueNanos) {
        Member member = idle.remove();
        member.leave();
        urgent.add(member);
        if (!repeats()) {
            send(dueNanos);
        }
    }

    @Override
    ByteBuffer next() throws IOException {
        Member member = urgent.isEmpty() ? idle.poll() : urgent.poll();
        if (member == null) {
            throw new IOException(
                    "all members on the connection already have a heartbeat in flight");
        }
        inFlight.add(member);
        return member.frame;
    }

    @Override
    void onResponse(ByteBuf body, long dueNanos, long nanos) {
        int bytes = body.readableBytes();
        ConsumerGroupHeartbeatResponse response =
                Frames.response(Apis.CONSUMER_GROUP_HEARTBEAT, body);
        if (handleResponse(response) && !repeats()) {
            send(System.nanoTime());
        }
        tally().onCompleted(bytes, 0);
    }

    /// @return whether the member must send another heartbeat immediately
    private synchronized boolean handleResponse(ConsumerGroupHeartbeatResponse response) {
        Member member = inFlight.remove();
        boolean isCoordinatorLoading =
                member.epoch == JOINING && COORDINATOR_NOT_READY.contains(response.errorCode());
        if (response.errorCode() != 0 && !isCoordinatorLoading) {
            tally().onError(
                            "ConsumerGroupHeartbeat: error code %d, %s"
                                    .formatted(response.errorCode(), response.errorMessage()));
            return false;
        }
        if (member.epoch == LEAVING) {
            return false;
        }
        boolean isUrgent = !isCoordinatorLoading && member.handleResponse(response);
        (isUrgent ? urgent : idle).add(member);
        return isUrgent;
    }
}

package dev.odradek.groups.consumer;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.consumer.ConsumerGroupSchedule.GroupInvariant;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Members of both protocols join, leave, crash and change their topics or patterns in a full group
/// that is never downgraded, while topics are created, extended and deleted. After each burst of
/// such events the group must satisfy [GroupInvariant#SETTLES]: every subscribed partition has one
/// owner.
final class SubscriptionSchedule {
    private static final int SIZE = 4;
    private static final int BURSTS = 25;
    private static final int HEARTBEAT_MS = GroupScenario.CONSUMER_TIMES.heartbeatIntervalMs();
    private static final int SETTLE_MS = 2 * GroupScenario.CONSUMER_TIMES.sessionTimeoutMs();
    private static final List<String> TOPICS = List.of("a", "b", "c");
    private static final List<String> PATTERNS = List.of("", "", "a|b", "[a-c]", "nothing");

    private static final class Member {
        final @Nullable String instanceId;
        boolean isRunning;
        boolean isClassic;
        String memberId = "";
        int epoch;
        List<String> topics = List.of();
        String pattern = "";
        List<PartitionId> owned = List.of();

        Member(@Nullable String instanceId) {
            this.instanceId = instanceId;
        }

        boolean subscribesTo(String topic) {
            return isRunning && (topics.contains(topic) || topic.matches(pattern));
        }
    }

    private final Random random;
    private final List<Member> members = new ArrayList<>();
    private GroupScenario scenario = new GroupScenario().failover(SIZE, MigrationPolicy.UPGRADE);
    private int nextId;

    SubscriptionSchedule(long seed) {
        random = new Random(seed);
        for (int i = 0; i < SIZE; i++) {
            members.add(new Member(i % 2 == 0 ? "static-" + i : null));
        }
        scenario.topics().put("a", 4);
        scenario.topics().put("b", 3);
    }

    void run() {
        for (int burst = 0; burst < BURSTS; burst++) {
            for (int events = 1 + random.nextInt(3); events > 0; events--) {
                applyRandomEvent();
                poll(members.get(random.nextInt(SIZE)));
            }
            for (int ms = 0; ms < SETTLE_MS; ms += HEARTBEAT_MS) {
                members.forEach(this::poll);
                scenario.topics().completeLookups();
                scenario.advance(HEARTBEAT_MS);
            }
            checkOwners();
        }
    }

    private void applyRandomEvent() {
        Member member = members.get(random.nextInt(SIZE));
        switch (random.nextInt(10)) {
            case 0 -> scenario = scenario.failover(SIZE, MigrationPolicy.UPGRADE);
            case 1 -> changeTopic(TOPICS.get(random.nextInt(TOPICS.size())));
            case 2 -> member.isRunning = false;
            case 3 -> leave(member);
            default -> {
                if (!member.isRunning) {
                    member.isRunning = true;
                    member.isClassic = random.nextBoolean();
                    reset(member);
                }
                member.topics = TOPICS.stream().filter(_ -> random.nextInt(3) == 0).toList();
                member.pattern =
                        member.isClassic ? "" : PATTERNS.get(random.nextInt(PATTERNS.size()));
                if (member.isClassic) {
                    member.epoch = 0;
                }
            }
        }
    }

    private void changeTopic(String topic) {
        TopicsView view = scenario.topics().view();
        Uuid id = view.idOf(topic);
        if (!id.isZero() && random.nextBoolean()) {
            scenario.topics().delete(topic);
        } else {
            scenario.topics().put(topic, 1 + (id.isZero() ? 1 : view.partitionCount(id)));
        }
    }

    private void reset(Member member) {
        member.memberId = member.isClassic ? "" : "member-" + nextId++;
        member.epoch = 0;
        member.owned = List.of();
    }

    private void leave(Member member) {
        if (member.isRunning && member.isClassic) {
            scenario.leave(member.memberId, member.instanceId);
        } else if (member.isRunning) {
            var request = heartbeat(member).memberEpoch(member.instanceId == null ? -1 : -2);
            scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request).get();
        }
        member.isRunning = false;
    }

    private void poll(Member member) {
        if (!member.isRunning) {
            return;
        }
        if (!member.isClassic) {
            sendHeartbeat(member);
        } else if (member.epoch == 0
                || scenario.heartbeat(member.memberId, member.instanceId, member.epoch)
                        != ErrorCode.NONE) {
            join(member);
        }
    }

    private static ConsumerGroupHeartbeatRequest heartbeat(Member member) {
        var owned = new ArrayList<TopicPartitions>();
        for (PartitionId each : member.owned) {
            owned.add(
                    new TopicPartitions()
                            .topicId(each.topicId())
                            .partitions(List.of(each.partition())));
        }
        return new ConsumerGroupHeartbeatRequest()
                .groupId("g")
                .memberId(member.memberId)
                .instanceId(member.instanceId)
                .memberEpoch(member.epoch)
                .rebalanceTimeoutMs(GroupScenario.REBALANCE_MS)
                .subscribedTopicNames(member.topics)
                .subscribedTopicRegex(member.pattern)
                .topicPartitions(owned);
    }

    private void sendHeartbeat(Member member) {
        var response = scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, heartbeat(member)).get();
        if (response.errorCode() != 0) {
            reset(member);
            return;
        }
        member.epoch = response.memberEpoch();
        member.owned = new ArrayList<>();
        for (var topic : Objects.requireNonNull(response.assignment()).topicPartitions()) {
            topic.partitions().forEach(p -> member.owned.add(new PartitionId(topic.topicId(), p)));
        }
    }

    /// Joins eagerly: the member revokes all of its partitions first.
    private void join(Member member) {
        member.epoch = 0;
        member.owned = List.of();
        if (scenario.list(List.of("assigning", "reconciling", "stable"), List.of("consumer"))
                .isEmpty()) {
            // The join would create a classic group, whose leader assigns the partitions.
            member.isRunning = false;
            return;
        }
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeShort((short) 0);
        new ConsumerProtocolSubscription().topics(member.topics).write(writer, (short) 0);
        var request = GroupScenario.joinRequest(member.memberId, member.instanceId);
        request.protocols().getFirst().metadata(ByteBufUtil.getBytes(writer.buffer()));
        var joined = scenario.join(request, 9).get();
        member.memberId = joined.memberId();
        if (joined.errorCode() != 0) {
            return;
        }
        var synced = scenario.sync(member.memberId, joined.generationId()).get();
        member.epoch = joined.generationId();
        member.owned = new ArrayList<>();
        for (var topic :
                Objects.requireNonNull(EmbeddedProtocol.assignment(synced.assignment()))
                        .assignedPartitions()) {
            Uuid id = scenario.topics().view().idOf(topic.topic());
            topic.partitions().forEach(p -> member.owned.add(new PartitionId(id, p)));
        }
    }

    private void checkOwners() {
        TopicsView view = scenario.topics().view();
        var subscribed = new TreeSet<PartitionId>();
        for (String topic : view.names()) {
            if (members.stream().anyMatch(member -> member.subscribesTo(topic))) {
                Uuid id = view.idOf(topic);
                for (int p = 0; p < view.partitionCount(id); p++) {
                    subscribed.add(new PartitionId(id, p));
                }
            }
        }
        List<PartitionId> owned =
                members.stream()
                        .filter(member -> member.isRunning)
                        .flatMap(member -> member.owned.stream())
                        .sorted()
                        .toList();
        if (!owned.equals(List.copyOf(subscribed))) {
            throw new ViolationException(
                    GroupInvariant.SETTLES,
                    "owned partitions %s differ from subscribed partitions %s",
                    owned,
                    subscribed);
        }
    }
}

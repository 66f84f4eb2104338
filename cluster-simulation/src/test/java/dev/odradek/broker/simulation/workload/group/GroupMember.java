package dev.odradek.broker.simulation.workload.group;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.broker.simulation.client.CoordinatorClient.Key;
import dev.odradek.sim.Exemption;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// A consumer in a group. It consumes the partitions that it owns and commits its positions. Its
/// [Membership] obtains the assignment.
final class GroupMember {
    static final int REBALANCE_MS = 12_000;
    private static final long WORK_MS_MAX = 500;
    private static final int RECORDS_MAX = 10;
    private static final long UNKNOWN = -1;

    private final String name;
    private final int sessionMs;
    private final GroupHistory history;
    private final ClusterClient client;
    private final CoordinatorClient coordinators;
    private final SplittableRandom random;
    private final LongSupplier nowMs;
    private final Predicate<PeerAddress> isNewestCoordinator;
    private final Membership membership;
    private final Map<TopicPartition, Long> positions = new TreeMap<>();
    private long pausedUntilMs;
    private long recognizedMs;
    private long undisturbedMs;
    private boolean isResponseCurrent;
    private boolean stopped;

    /// The group protocol through which a consumer obtains its assignment from the coordinator.
    interface Membership {
        void begin();

        /// Notifies the coordinator that the member is leaving, without waiting for the response.
        void leave();

        String memberId();

        int epoch();
    }

    /// @param sessionMs the session timeout of the member's protocol
    /// @param client the member's own connections
    /// @param nowMs the true simulated time
    GroupMember(
            String name,
            int sessionMs,
            GroupHistory history,
            ClusterClient client,
            SplittableRandom random,
            LongSupplier nowMs,
            Predicate<PeerAddress> isNewestCoordinator,
            Function<GroupMember, Membership> membership) {
        this.name = name;
        this.sessionMs = sessionMs;
        this.history = history;
        this.client = client;
        // As in Kafka's clients, a heartbeat does not wait behind a fetch.
        this.coordinators = new CoordinatorClient(client, client.newConnections());
        this.random = random;
        this.nowMs = nowMs;
        this.isNewestCoordinator = isNewestCoordinator;
        this.membership = membership.apply(this);
        history.add(this);
    }

    void begin() {
        membership.begin();
        work();
    }

    String groupId() {
        return history.groupId();
    }

    long nowMs() {
        return nowMs.getAsLong();
    }

    boolean isStopped() {
        return stopped;
    }

    /// Pauses the member's process for `ms` milliseconds.
    void pause(long ms) {
        pausedUntilMs = nowMs() + ms;
    }

    /// Stops the member's process. If `silently` is true, the member does not leave the group
    /// first.
    void end(boolean silently) {
        positions.clear();
        if (!silently && !stopped) {
            membership.leave();
        }
        stopped = true;
    }

    /// Runs a task after the delay and any pause, unless the member has stopped by then.
    void schedule(long delayMs, Runnable task) {
        client.loop()
                .schedule(
                        Math.max(delayMs, pausedUntilMs - nowMs()),
                        () -> {
                            if (pausedUntilMs > nowMs()) {
                                schedule(0, task);
                            } else if (!stopped) {
                                task.run();
                            }
                        });
    }

    /// Runs a task after a random time that stands for processing the current records.
    void scheduleAfterProcessing(Runnable task) {
        schedule(random.nextLong(1, WORK_MS_MAX), task);
    }

    /// Sends a request to the coordinator, retrying until there is a final response.
    <Q extends Message, R extends Message> void sendToCoordinator(
            CoordinatorCall<Q, R> request, BiConsumer<ErrorCode, R> onResponse) {
        coordinators.send(
                new Key(CoordinatorType.GROUP, groupId()),
                request,
                () -> !stopped,
                (coordinator, error, response) -> {
                    boolean isCurrent = isNewestCoordinator.test(coordinator);
                    Runnable process =
                            () -> {
                                isResponseCurrent = isCurrent;
                                onResponse.accept(error, response);
                            };
                    if (pausedUntilMs > nowMs()) {
                        schedule(0, process);
                    } else {
                        process.run();
                    }
                });
    }

    /// Sometimes sends a request without using its response. It waits behind the previous one.
    <Q extends Message, R extends Message> void maybeSendAhead(CoordinatorCall<Q, R> request) {
        if (random.nextInt(3) == 0) {
            sendToCoordinator(request, (_, _) -> {});
        }
    }

    /// Records that the coordinator recognized this member in a request sent at `sentMs`.
    ///
    /// @param undisturbed whether the response required no revocation
    void onRecognized(long sentMs, boolean undisturbed) {
        if (Exemption.HEARTBEAT_TO_REPLACED_COORDINATOR.appliesIf(!isResponseCurrent)) {
            return;
        }
        recognizedMs = sentMs;
        if (undisturbed) {
            undisturbedMs = sentMs;
        }
    }

    /// Records that the coordinator has rejected a heartbeat.
    void onRejected(ErrorCode error) {
        if (error == ErrorCode.UNKNOWN_MEMBER_ID
                && wasMember()
                && isCertainlyMember()
                && !Exemption.HEARTBEAT_TO_REPLACED_COORDINATOR.appliesIf(!isResponseCurrent)) {
            history.removedEarly(this, nowMs());
        }
    }

    /// Whether the coordinator has ever recognized this member.
    boolean wasMember() {
        return recognizedMs > 0;
    }

    /// Whether the coordinator cannot have removed the member yet. The coordinator's timers start
    /// when it receives a request, which is after the member sent it.
    boolean isCertainlyMember() {
        return !stopped
                && nowMs() < recognizedMs + sessionMs
                && nowMs() < undisturbedMs + REBALANCE_MS;
    }

    boolean holds(TopicPartition partition) {
        return positions.containsKey(partition);
    }

    boolean isConsuming(TopicPartition partition) {
        return positions.getOrDefault(partition, UNKNOWN) != UNKNOWN;
    }

    Set<TopicPartition> held() {
        return new TreeSet<>(positions.keySet());
    }

    void revoke(Collection<TopicPartition> partitions) {
        positions.keySet().removeAll(List.copyOf(partitions));
    }

    void take(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            if (positions.putIfAbsent(partition, UNKNOWN) == null) {
                history.assigned(this, partition);
                fetchPosition(partition);
            }
        }
    }

    private void fetchPosition(TopicPartition partition) {
        long before = history.committed(partition);
        sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.OFFSET_FETCH, () -> offsetFetch(partition), GroupMember::errorOf),
                (error, response) -> {
                    if (!holds(partition) || isConsuming(partition)) {
                        return;
                    }
                    if (error != ErrorCode.NONE) {
                        // The member's epoch has changed, or it is no longer in the group.
                        schedule(ClusterClient.BACKOFF_MS, () -> fetchPosition(partition));
                        return;
                    }
                    long offset = Math.max(0, partitionOf(response).committedOffset());
                    history.fetched(this, partition, offset, before);
                    positions.put(partition, offset);
                });
    }

    private OffsetFetchRequest offsetFetch(TopicPartition partition) {
        var topic =
                new OffsetFetchRequestTopics()
                        .name(partition.topic())
                        .topicId(client.topicId(partition.topic()))
                        .partitionIndexes(List.of(partition.partition()));
        var group =
                new OffsetFetchRequestGroup()
                        .groupId(groupId())
                        .memberId(membership.memberId())
                        .memberEpoch(membership.epoch())
                        .topics(List.of(topic));
        return new OffsetFetchRequest().requireStable(true).groups(List.of(group));
    }

    private static OffsetFetchResponse.OffsetFetchResponsePartitions partitionOf(
            OffsetFetchResponse response) {
        return response.groups().getFirst().topics().getFirst().partitions().getFirst();
    }

    private static short errorOf(OffsetFetchResponse response) {
        short error = response.groups().getFirst().errorCode();
        return error != ErrorCode.NONE.code() ? error : partitionOf(response).errorCode();
    }

    private void work() {
        scheduleAfterProcessing(() -> {
            positions.replaceAll((_, position) ->
                    position == UNKNOWN ? UNKNOWN : position + random.nextInt(RECORDS_MAX));
            if (positions.values().stream().anyMatch(position -> position > 0)) {
                new Commit().send();
            } else {
                work();
            }
        });
    }

    /// A commit of the member's positions at the time the request is sent.
    private final class Commit {
        private final Map<TopicPartition, Long> offsets = new TreeMap<>();
        private final Map<TopicPartition, Long> before = new TreeMap<>();

        void send() {
            sendToCoordinator(
                    new CoordinatorCall<>(Apis.OFFSET_COMMIT, this::request, Commit::errorOf),
                    (error, _) -> {
                        if (error == ErrorCode.NONE) {
                            offsets.forEach((partition, offset) ->
                                    history.acknowledged(
                                            GroupMember.this,
                                            partition,
                                            offset,
                                            before.getOrDefault(partition, 0L)));
                        }
                        work();
                    });
        }

        private OffsetCommitRequest request() {
            offsets.clear();
            before.clear();
            var topics = new TreeMap<String, OffsetCommitRequestTopic>();
            positions.forEach((partition, position) -> {
                if (position > 0) {
                    offsets.put(partition, position);
                    history.committing(partition, position);
                    before.put(partition, history.committed(partition));
                    topics.computeIfAbsent(
                                    partition.topic(),
                                    topic ->
                                            new OffsetCommitRequestTopic()
                                                    .name(topic)
                                                    .topicId(client.topicId(topic)))
                            .partitions()
                            .add(
                                    new OffsetCommitRequestPartition()
                                            .partitionIndex(partition.partition())
                                            .committedOffset(position));
                }
            });
            return new OffsetCommitRequest()
                    .groupId(groupId())
                    .memberId(membership.memberId())
                    .generationIdOrMemberEpoch(membership.epoch())
                    .topics(List.copyOf(topics.values()));
        }

        private static short errorOf(OffsetCommitResponse response) {
            for (var topic : response.topics()) {
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() != ErrorCode.NONE.code()) {
                        return partition.errorCode();
                    }
                }
            }
            return ErrorCode.NONE.code();
        }
    }

    @Override
    public String toString() {
        return "%s (%s, epoch %d) with %s"
                .formatted(name, membership.memberId(), membership.epoch(), positions);
    }
}

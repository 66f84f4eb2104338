package dev.odradek.groups;

import dev.odradek.groups.assignor.RangeAssignor;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.assignor.UniformAssignor;
import dev.odradek.groups.classic.ClassicGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroups;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.offsets.CommittedOffsetSettings;
import dev.odradek.groups.shard.BatchLimit;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.share.ShareSettings;
import dev.odradek.groups.streams.StreamsSettings;
import dev.odradek.groups.streams.TaskAssignor;
import dev.odradek.groups.streams.TopologyDescriptionStore;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.DescribeGroupsResponse.DescribedGroup;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupResponse;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse.ListedGroup;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.SyncGroupResponse;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One group coordinator shard with an in-memory log and a manual clock.
public final class GroupScenario {
    /// Captures the response or error of a request.
    public static final class CapturedResponse<R> implements ResponseFuture<R> {
        private @Nullable R response;
        private @Nullable ErrorCode failure;
        private int count;

        @Override
        public void complete(R value) {
            response = value;
            count++;
        }

        @Override
        public void fail(ErrorCode error) {
            failure = error;
            count++;
        }

        public boolean isDone() {
            return count > 0;
        }

        public boolean isFailed() {
            return failure != null;
        }

        public int count() {
            return count;
        }

        public R get() {
            if (response == null || count != 1) {
                throw new AssertionError(
                        "Expected one response, but completed "
                                + count
                                + " times, error "
                                + failure);
            }
            return response;
        }

        public ErrorCode failure() {
            if (failure == null || count != 1) {
                throw new AssertionError(
                        "Expected one error, but completed "
                                + count
                                + " times, response "
                                + response);
            }
            return failure;
        }
    }

    public static final int SESSION_MS = 10_000;
    public static final int REBALANCE_MS = 60_000;
    public static final int INITIAL_DELAY_MS = 3_000;
    public static final long RETENTION_MS = 7L * 24 * 3600 * 1000;

    public static final int SHARE_SIZE_MAX = 5;
    public static final int SHARE_RETRY_MS = 30_000;

    /// The heartbeat settings of consumer groups and share groups.
    public static final HeartbeatTimes CONSUMER_TIMES = new HeartbeatTimes(45_000, 5_000, 0);

    /// The default settings of streams groups.
    public static final StreamsSettings.PerGroup STREAMS =
            streamsSettings(1_000, 3_000, 0, TaskAssignor.STICKY, List.of());

    private static final long START_MS = 1_000_000;

    private final ScenarioTimers timers;
    private final ScenarioTopics topics;
    private final @Nullable TopologyDescriptionStore descriptions;
    private final ScenarioShareStates shareStates = new ScenarioShareStates();
    private final List<CoordinatorRecord> log = new ArrayList<>();
    // Transaction markers take offsets, but are not in `log`.
    private int markerCount;
    private long setBackMs;
    private final OperationTable<GroupCoordinatorShard> operations;
    private final ShareAssignor shareAssignor;
    private final ShardCore<GroupCoordinatorShard> shard;
    private final List<String> logMessages = new ArrayList<>();
    private final Map<GroupEvent, Integer> counts = new EnumMap<>(GroupEvent.class);
    private StreamsSettings.PerGroup streams = STREAMS;
    private List<CreatableTopic> missingTopics = List.of();
    private int memberCount;
    private boolean autoCommit = true;
    private boolean autoAppend = true;
    private @Nullable ErrorCode appendError;

    public GroupScenario() {
        this(Integer.MAX_VALUE, List.of());
    }

    public GroupScenario(int maxSize, List<CoordinatorRecord> initialLog) {
        this(maxSize, MigrationPolicy.BIDIRECTIONAL, initialLog, new ScenarioTopics());
    }

    /// @param maxSize the maximum size of classic, consumer and streams groups
    public GroupScenario(
            int maxSize,
            MigrationPolicy migrationPolicy,
            List<CoordinatorRecord> initialLog,
            ScenarioTopics topics) {
        this(maxSize, migrationPolicy, initialLog, topics, null, ShareAssignor.SIMPLE, 0, Set.of());
    }

    /// Creates a coordinator with a topology description plug-in.
    public GroupScenario(TopologyDescriptionStore descriptions) {
        this(
                Integer.MAX_VALUE,
                MigrationPolicy.BIDIRECTIONAL,
                List.of(),
                new ScenarioTopics(),
                descriptions,
                ShareAssignor.SIMPLE,
                0,
                Set.of());
    }

    /// Creates a coordinator with a custom assignor for share groups.
    public GroupScenario(ShareAssignor shareAssignor) {
        this(
                Integer.MAX_VALUE,
                MigrationPolicy.BIDIRECTIONAL,
                List.of(),
                new ScenarioTopics(),
                null,
                shareAssignor,
                0,
                Set.of());
    }

    private GroupScenario(
            int maxSize,
            MigrationPolicy migrationPolicy,
            List<CoordinatorRecord> initialLog,
            ScenarioTopics topics,
            @Nullable TopologyDescriptionStore descriptions,
            ShareAssignor shareAssignor,
            long elapsedMs,
            Set<Integer> compactedOffsets) {
        this.descriptions = descriptions;
        this.shareAssignor = shareAssignor;
        this.topics = topics;
        timers = new ScenarioTimers(elapsedMs);
        var settings =
                new GroupCoordinatorSettings(
                        new ClassicGroupSettings(INITIAL_DELAY_MS, maxSize, 6_000, 1_800_000),
                        consumerSettings(maxSize, migrationPolicy),
                        new ShareSettings(
                                SHARE_SIZE_MAX, SHARE_RETRY_MS, shareAssignor, _ -> CONSUMER_TIMES),
                        new StreamsSettings(maxSize, _ -> streams, descriptions),
                        new CommittedOffsetSettings(4096, RETENTION_MS, 600_000));
        operations = GroupOperations.of(settings);
        var undo = new UndoLog();
        String prefix = initialLog.isEmpty() ? "uuid" : "uuid" + initialLog.size() + "-";
        var groups =
                new GroupCoordinatorShard(
                        settings,
                        new ShardContext(undo, 0, this::reenter, _ -> {}),
                        new ConsumerGroups.Dependencies(topics::view, topics),
                        shareStates,
                        (_, missing, _, onBegun) -> {
                            missingTopics = List.copyOf(missing);
                            onBegun.accept("");
                        },
                        () -> prefix + memberCount++,
                        (event, times) -> counts.merge(event, times, Integer::sum));
        shard =
                new ShardCore<>(
                        groups,
                        undo,
                        timers,
                        GroupRecordCodec.INSTANCE,
                        new ShardCore.Limits(BatchLimit.ofBytes(1_000_000), 5_000));
        log.addAll(initialLog);
        for (int i = 0; i < log.size(); i++) {
            if (!compactedOffsets.contains(i)) {
                shard.replay(i, -1, log.get(i));
            }
        }
        shard.loaded(nowMs(), log.size(), log.size());
        flush();
    }

    /// Returns a scenario with topic `t`, which [#commitRequest] uses.
    public static GroupScenario withTopic() {
        var scenario = new GroupScenario();
        scenario.topics().put("t", 4);
        return scenario;
    }

    /// Returns settings for streams groups, with the broker's defaults for all other values.
    public static StreamsSettings.PerGroup streamsSettings(
            int assignmentIntervalMs,
            int initialDelayMs,
            int standbys,
            TaskAssignor assignor,
            List<String> rackAwareTags) {
        return new StreamsSettings.PerGroup(
                45_000,
                5_000,
                assignmentIntervalMs,
                initialDelayMs,
                standbys,
                assignor,
                rackAwareTags,
                60_000,
                10_000);
    }

    /// Replaces the settings of streams groups.
    public void streams(StreamsSettings.PerGroup value) {
        streams = value;
    }

    /// Returns and clears the topics that a streams group last requested to create.
    public List<CreatableTopic> takeMissingTopics() {
        List<CreatableTopic> missing = missingTopics;
        missingTopics = List.of();
        return missing;
    }

    /// Returns the number of occurrences of each event.
    public Map<GroupEvent, Integer> counts() {
        return counts;
    }

    static ConsumerGroupSettings consumerSettings(int maxSize, MigrationPolicy migrationPolicy) {
        return new ConsumerGroupSettings(
                maxSize,
                List.of(new UniformAssignor(), new RangeAssignor()),
                migrationPolicy,
                600_000,
                _ -> CONSUMER_TIMES);
    }

    private void reenter(ResponseFuture<?> waiting, Consumer<CoordinatorResult> decision) {
        decide((_, result) -> decision.accept(result));
    }

    public ScenarioTopics topics() {
        return topics;
    }

    public ScenarioShareStates shareStates() {
        return shareStates;
    }

    public ShardCore<GroupCoordinatorShard> shard() {
        return shard;
    }

    public List<CoordinatorRecord> log() {
        return log;
    }

    /// Returns the log messages that timers have produced.
    public List<String> logMessages() {
        return logMessages;
    }

    public long nowMs() {
        return START_MS + timers.nowMs() - setBackMs;
    }

    /// Changes the wall clock, but not the timers.
    public void setClockBack(long ms) {
        setBackMs += ms;
    }

    /// Sets whether appended records are committed immediately.
    public void setAutoCommit(boolean value) {
        autoCommit = value;
        if (autoCommit) {
            shard.committed(nowMs(), endOffset());
            flush();
        }
    }

    /// Sets whether records are appended. While false, they stay pending, so the records of several
    /// operations are then appended or rejected together.
    public void setAutoAppend(boolean value) {
        autoAppend = value;
        flush();
    }

    /// Makes all further appends fail with `error`, or succeed again if it is null.
    public void failAppends(@Nullable ErrorCode error) {
        appendError = error;
    }

    /// Advances the clock and fires expired timers in order.
    public void advance(long ms) {
        timers.advance(
                ms,
                timer -> {
                    logMessages.addAll(shard.onTimer(nowMs(), timer));
                    flush();
                });
    }

    public void decide(BiConsumer<GroupCoordinatorShard, CoordinatorResult> decision) {
        shard.execute(nowMs(), decision);
        flush();
    }

    /// Sends a client request that is assumed to have passed validation.
    public <Q extends Message, R extends Message> CapturedResponse<R> send(
            Api<Q, R> api, int version, Q request) {
        var pending = new CapturedResponse<R>();
        var operation = operations.of(api);
        var client = new Client(version);
        R immediate = shard.tryFastPath(operation, client, request);
        if (immediate == null) {
            decide((groups, result) -> operation.handle(groups, client, request, pending, result));
        } else {
            pending.complete(immediate);
        }
        return pending;
    }

    /// Like [#send], but the resulting records are part of a producer's transaction.
    public <Q extends Message, R extends Message> CapturedResponse<R> sendInTransaction(
            Api<Q, R> api, int version, long producerId, Q request) {
        var pending = new CapturedResponse<R>();
        var operation = operations.of(api);
        shard.executeInTransaction(
                nowMs(),
                producerId,
                (groups, result) ->
                        operation.handle(groups, new Client(version), request, pending, result));
        flush();
        return pending;
    }

    /// Applies the marker that ends a producer's transaction.
    public CapturedResponse<ErrorCode> endTransaction(long producerId, boolean committed) {
        var pending = new CapturedResponse<ErrorCode>();
        shard.endTransaction(producerId, committed, pending);
        if (appendError == null) {
            markerCount++;
            shard.appended(nowMs(), endOffset() - 1);
            if (autoCommit) {
                shard.committed(nowMs(), endOffset());
            }
        } else {
            shard.appendFailed(nowMs(), appendError);
        }
        flush();
        return pending;
    }

    private record Client(int apiVersion) implements ClientContext {
        @Override
        public String clientId() {
            return "client";
        }

        @Override
        public String clientHost() {
            return "/127.0.0.1";
        }
    }

    public CapturedResponse<JoinGroupResponse> join(JoinGroupRequest request, int version) {
        return send(Apis.JOIN_GROUP, version, request);
    }

    public CapturedResponse<JoinGroupResponse> join(String memberId, String... protocols) {
        return join(joinRequest(memberId, null, protocols), 9);
    }

    public CapturedResponse<JoinGroupResponse> joinStatic(
            String memberId, String instanceId, String... protocols) {
        return join(joinRequest(memberId, instanceId, protocols), 9);
    }

    public static JoinGroupRequest joinRequest(
            String memberId, @Nullable String instanceId, String... protocols) {
        var request =
                new JoinGroupRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .groupInstanceId(instanceId)
                        .sessionTimeoutMs(SESSION_MS)
                        .rebalanceTimeoutMs(REBALANCE_MS)
                        .protocolType("consumer");
        for (String protocol : protocols.length == 0 ? new String[] {"range"} : protocols) {
            request.protocols()
                    .add(
                            new JoinGroupRequest.JoinGroupRequestProtocol()
                                    .name(protocol)
                                    .metadata(bytes("about " + protocol)));
        }
        return request;
    }

    /// Performs both steps of a dynamic member's first join.
    public CapturedResponse<JoinGroupResponse> joinNew(String... protocols) {
        return join(join("", protocols).get().memberId(), protocols);
    }

    public CapturedResponse<SyncGroupResponse> sync(
            String memberId, int generation, String... assignments) {
        var request =
                new SyncGroupRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .generationId(generation)
                        .protocolType("consumer")
                        .protocolName("range");
        for (int i = 0; i < assignments.length; i += 2) {
            request.assignments()
                    .add(
                            new SyncGroupRequest.SyncGroupRequestAssignment()
                                    .memberId(assignments[i])
                                    .assignment(bytes(assignments[i + 1])));
        }
        return send(Apis.SYNC_GROUP, 5, request);
    }

    public ErrorCode heartbeat(String memberId, @Nullable String instanceId, int generation) {
        var request =
                new HeartbeatRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .groupInstanceId(instanceId)
                        .generationId(generation);
        return ErrorCode.of(send(Apis.HEARTBEAT, 4, request).get().errorCode());
    }

    public static LeaveGroupRequest leaveRequest(String memberId, @Nullable String instanceId) {
        var request = new LeaveGroupRequest().groupId("g");
        request.members()
                .add(
                        new LeaveGroupRequest.MemberIdentity()
                                .memberId(memberId)
                                .groupInstanceId(instanceId));
        return request;
    }

    public LeaveGroupResponse leave(String memberId, @Nullable String instanceId) {
        return send(Apis.LEAVE_GROUP, 5, leaveRequest(memberId, instanceId)).get();
    }

    public CapturedResponse<DescribeGroupsResponse> sendDescribe() {
        return send(Apis.DESCRIBE_GROUPS, 6, new DescribeGroupsRequest().groups(List.of("g")));
    }

    public DescribedGroup describe() {
        return sendDescribe().get().groups().getFirst();
    }

    public List<ListedGroup> list(List<String> states, List<String> types) {
        var request = new ListGroupsRequest().statesFilter(states).typesFilter(types);
        return send(Apis.LIST_GROUPS, 5, request).get().groups();
    }

    public ErrorCode delete(String groupId) {
        var request = new DeleteGroupsRequest().groupsNames(List.of(groupId));
        return ErrorCode.of(
                send(Apis.DELETE_GROUPS, 2, request).get().results().getFirst().errorCode());
    }

    public CapturedResponse<OffsetCommitResponse> commit(OffsetCommitRequest request, int version) {
        return send(Apis.OFFSET_COMMIT, version, request);
    }

    public static OffsetCommitRequest commitRequest(
            String memberId, int generation, long offset, @Nullable String metadata) {
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name("t")
                        .topicId(ScenarioTopics.id("t"));
        topic.partitions()
                .add(
                        new OffsetCommitRequest.OffsetCommitRequestPartition()
                                .partitionIndex(0)
                                .committedOffset(offset)
                                .committedMetadata(metadata));
        var request =
                new OffsetCommitRequest()
                        .groupId("g")
                        .memberId(memberId)
                        .generationIdOrMemberEpoch(generation);
        request.topics().add(topic);
        return request;
    }

    /// @param partition a partition of `t`, or null for all committed offsets
    public CapturedResponse<OffsetFetchResponse> sendOffsetFetch(
            @Nullable Integer partition, boolean requireStable) {
        var group = new OffsetFetchRequestGroup().groupId("g").memberId(null).memberEpoch(-1);
        if (partition == null) {
            group.topics(null);
        } else {
            group.topics(
                    new ArrayList<>(
                            List.of(
                                    new OffsetFetchRequestTopics()
                                            .name("t")
                                            .partitionIndexes(List.of(partition)))));
        }
        var request = new OffsetFetchRequest().requireStable(requireStable).groups(List.of(group));
        return send(Apis.OFFSET_FETCH, 9, request);
    }

    public OffsetFetchResponseGroup fetch(@Nullable Integer partition, boolean requireStable) {
        return sendOffsetFetch(partition, requireStable).get().groups().getFirst();
    }

    /// Returns the committed offset of partition `t-0`, or -1 if it has none.
    public long committedOffset() {
        return fetch(0, false).topics().getFirst().partitions().getFirst().committedOffset();
    }

    public OffsetDeleteResponse deleteOffset(String topic) {
        var request = new OffsetDeleteRequest().groupId("g");
        var requested = new OffsetDeleteRequest.OffsetDeleteRequestTopic().name(topic);
        requested
                .partitions()
                .add(new OffsetDeleteRequest.OffsetDeleteRequestPartition().partitionIndex(0));
        request.topics().add(requested);
        return send(Apis.OFFSET_DELETE, 0, request).get();
    }

    /// Returns a new coordinator that has loaded this scenario's log.
    public GroupScenario failover() {
        return failover(Integer.MAX_VALUE, MigrationPolicy.BIDIRECTIONAL);
    }

    /// Like [#failover()], but the new coordinator has the given settings.
    public GroupScenario failover(int maxSize, MigrationPolicy migrationPolicy) {
        return failover(maxSize, migrationPolicy, Set.of());
    }

    private GroupScenario failover(
            int maxSize, MigrationPolicy migrationPolicy, Set<Integer> compactedOffsets) {
        var next =
                new GroupScenario(
                        maxSize,
                        migrationPolicy,
                        log,
                        topics,
                        descriptions,
                        shareAssignor,
                        timers.nowMs(),
                        compactedOffsets);
        next.memberCount = memberCount;
        return next;
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static CoordinatorRecord decoded(EncodedRecord record) {
        byte[] value = record.value();
        var decoded =
                GroupRecordCodec.INSTANCE.decode(
                        Unpooled.wrappedBuffer(record.key()),
                        value == null ? null : Unpooled.wrappedBuffer(value));
        if (decoded == null) {
            throw new AssertionError("The shard wrote a record of unknown type");
        }
        return decoded;
    }

    private void flush() {
        while (autoAppend && !shard.pending().isEmpty()) {
            if (appendError != null) {
                shard.appendFailed(nowMs(), appendError);
                continue;
            }
            shard.pending().forEach(record -> log.add(decoded(record)));
            shard.appended(nowMs(), endOffset() - 1);
            if (autoCommit) {
                shard.committed(nowMs(), endOffset());
            }
        }
    }

    /// Like [#failover()], but the log is compacted when the new coordinator has loaded
    /// `loadedCount` records. Its [#log] still lists all records.
    public GroupScenario failoverDuringCompaction(int loadedCount) {
        var laterKeys = new HashSet<Message>();
        var removed = new HashSet<Integer>();
        for (int offset = log.size() - 1; offset >= loadedCount; offset--) {
            if (!laterKeys.add(log.get(offset).key())) {
                removed.add(offset);
            }
        }
        return failover(Integer.MAX_VALUE, MigrationPolicy.BIDIRECTIONAL, removed);
    }

    private long endOffset() {
        return (long) log.size() + markerCount;
    }
}

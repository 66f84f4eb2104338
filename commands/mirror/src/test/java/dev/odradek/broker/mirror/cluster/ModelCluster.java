package dev.odradek.broker.mirror.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.CopyCommit;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicResult;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.DescribeGroupsResponse.DescribedGroup;
import dev.odradek.wire.message.DescribeGroupsResponse.DescribedGroupMember;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersRequest.TopicRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeProducersResponse.PartitionResponse;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.message.DescribeProducersResponse.TopicResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.FindCoordinatorResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.ListGroupsResponse.ListedGroup;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseBroker;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopic;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ProduceResponse.PartitionProduceResponse;
import dev.odradek.wire.message.ProduceResponse.TopicProduceResponse;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster whose partitions store only their offsets, for tests of topics, groups and stops. The
/// source has the request versions of Kafka 2.1, except for Metadata.
public final class ModelCluster {
    private static final Map<ApiKey, Integer> KAFKA_2_1 =
            Map.of(
                    ApiKey.OFFSET_FETCH,
                    5,
                    ApiKey.LIST_GROUPS,
                    2,
                    ApiKey.DESCRIBE_GROUPS,
                    2,
                    ApiKey.DESCRIBE_CONFIGS,
                    2,
                    ApiKey.LIST_OFFSETS,
                    4);
    private static final String HOST = "model";

    /// A topic. Only partition 0 has offsets above 0.
    public static final class Topic {
        public final Map<String, String> configs = new TreeMap<>();
        public Uuid id = Uuid.ZERO;
        public int partitions = 1;
        public long start;
        public long end;

        /// The first offset of an open transaction, or -1.
        public long openFrom = -1;

        /// The first offset of a second open transaction, which began later, or -1.
        public long alsoOpenFrom = -1;

        /// The transaction markers by offset: true for a commit.
        public final Map<Long, Boolean> markers = new TreeMap<>();

        /// The error of every fetch and every write.
        public ErrorCode error = ErrorCode.NONE;

        /// The offset of a record with a different value, or -1.
        public long differentOffset = -1;

        public boolean isOffline;
        public boolean isForbidden;
        public boolean isUnknownToOneBroker;

        /// Ends the open transaction with a marker.
        public void endTransaction(boolean isCommit) {
            openFrom = -1;
            markers.put(end++, isCommit);
        }

        public @Nullable TopicMirror mirror() {
            return TopicMirror.parse(configs.get(TopicMirror.CONFIG));
        }
    }

    public final Map<String, Topic> topics = new TreeMap<>();
    public final Map<String, String> defaults = new TreeMap<>();
    public final Map<String, Map<String, Committed>> offsets = new TreeMap<>();
    public final Set<String> groupsWithMembers = new HashSet<>();

    /// The protocol types of the groups that have had members.
    public final Map<String, String> protocolTypes = new TreeMap<>();

    /// The errors with which the offsets of groups are read.
    public final Map<String, ErrorCode> groupErrors = new TreeMap<>();

    /// The wall time of each group's latest accepted commit.
    public final Map<String, Long> committedMs = new TreeMap<>();

    /// The groups that hold [MirrorNote]s, which are not among [#offsets].
    public final Map<String, Map<String, Committed>> notes = new TreeMap<>();

    public final List<ApiKey> requests = new ArrayList<>();
    public String id;
    public int brokers = 2;
    public boolean mayAlterCluster = true;
    public boolean recordsOrigins = true;

    /// The brokers at which every request fails, by ID.
    public final Set<Integer> unreachable = new HashSet<>();

    /// The brokers that have just started and have no metadata yet, by ID.
    public final Set<Integer> starting = new HashSet<>();

    /// The brokers that hide the value of a mirror's config, by ID.
    public final Set<Integer> kafkaBrokers = new HashSet<>();

    /// The topics that only the controller knows.
    public final Set<String> unlisted = new HashSet<>();

    public boolean rejectsCredentials;

    /// Called before each request, which fails if the result is false.
    public Predicate<Message> accepts = _ -> true;

    /// The offsets with the origin COPY, by identity, so that none that a test stores is among
    /// them.
    private final Set<Committed> copies = Collections.newSetFromMap(new IdentityHashMap<>());

    private final VirtualLoop loop;
    private final boolean isSource;
    private long lastTopicId = 1;

    public ModelCluster(VirtualLoop loop, boolean isSource) {
        this.loop = loop;
        this.isSource = isSource;
        this.id = isSource ? "old" : "new";
    }

    public RemoteCluster connect() {
        return new RemoteCluster(
                isSource,
                Channel::new,
                List.of(new PeerAddress(HOST, 1), new PeerAddress(HOST, 2)),
                loop);
    }

    public Topic create(String name, long end) {
        var topic = new Topic();
        topic.id = new Uuid(0, ++lastTopicId);
        topic.start = end;
        topic.end = end;
        topics.put(name, topic);
        return topic;
    }

    public Topic topic(String name) {
        return requireNonNull(topics.get(name), name);
    }

    public Map<String, Committed> group(String name) {
        return (MirrorNote.isNoteGroup(name) ? notes : offsets)
                .computeIfAbsent(name, _ -> new TreeMap<>());
    }

    /// Stores an offset with the origin COPY.
    public void copy(String group, String topic, Committed offset) {
        group(group).put(topic, offset);
        copies.add(offset);
    }

    public Map<String, Committed> shareGroup(String name) {
        protocolTypes.put(name, "share");
        return group(name);
    }

    private Topic topic(String name, Uuid topicId) {
        return topics.containsKey(name)
                ? topic(name)
                : topics.values().stream()
                        .filter(each -> each.id.equals(topicId))
                        .findAny()
                        .orElseGet(Topic::new);
    }

    private Message handle(Message request, int broker) {
        return switch (request) {
            case MetadataRequest r ->
                    starting.contains(broker) ? new MetadataResponse() : metadata(r, broker);
            case DescribeConfigsRequest r ->
                    new DescribeConfigsResponse()
                            .results(map(r.resources(), each -> configs(each, broker)));
            case IncrementalAlterConfigsRequest r ->
                    new IncrementalAlterConfigsResponse()
                            .responses(
                                    map(
                                            r.resources(),
                                            r.validateOnly() ? this::validate : this::alter));
            case CreateTopicsRequest r ->
                    new CreateTopicsResponse().topics(map(r.topics(), this::createTopic));
            case CreatePartitionsRequest r -> {
                r.topics().forEach(each -> topic(each.name()).partitions = each.count());
                yield new CreatePartitionsResponse();
            }
            case ListOffsetsRequest r ->
                    new ListOffsetsResponse()
                            .topics(
                                    map(
                                            r.topics(),
                                            each -> listOffsets(each, r.isolationLevel() == 1)));
            case FetchRequest r -> new FetchResponse().responses(map(r.topics(), this::fetch));
            case ProduceRequest r ->
                    new ProduceResponse().responses(map(r.topicData(), this::produce));
            case DeleteRecordsRequest r -> {
                r.topics()
                        .forEach(each ->
                                topic(each.name()).start =
                                        Math.max(
                                                topic(each.name()).start,
                                                each.partitions().getFirst().offset()));
                yield Apis.DELETE_RECORDS.errorReply(r, (short) 2, ErrorCode.NONE);
            }
            case DescribeProducersRequest r ->
                    new DescribeProducersResponse().topics(map(r.topics(), this::producers));
            case WriteTxnMarkersRequest r -> {
                r.markers()
                        .forEach(each ->
                                topic(each.topics().getFirst().name()).endTransaction(false));
                yield Apis.WRITE_TXN_MARKERS.errorReply(r, (short) 1, ErrorCode.NONE);
            }
            case ListGroupsRequest _ ->
                    new ListGroupsResponse().groups(broker == 1 ? listGroups() : List.of());
            case DescribeGroupsRequest r ->
                    new DescribeGroupsResponse().groups(map(r.groups(), this::members));
            case FindCoordinatorRequest r ->
                    new FindCoordinatorResponse()
                            .coordinators(
                                    map(
                                            r.coordinatorKeys(),
                                            key ->
                                                    new FindCoordinatorResponse.Coordinator()
                                                            .key(key)
                                                            .host(HOST)
                                                            .port(1)));
            case OffsetFetchRequest r ->
                    isSource
                            ? fetchOneGroup(r.groupId())
                            : new OffsetFetchResponse().groups(map(r.groups(), this::fetchGroup));
            case OffsetCommitRequest r -> commit(r);
            case DescribeShareGroupOffsetsRequest r ->
                    new DescribeShareGroupOffsetsResponse()
                            .groups(map(r.groups(), each -> startOffsets(each.groupId())));
            case AlterShareGroupOffsetsRequest r -> alterStartOffsets(r);
            default -> throw new AssertionError(request);
        };
    }

    private List<ListedGroup> listGroups() {
        return Stream.concat(offsets.keySet().stream(), notes.keySet().stream())
                .map(name ->
                        new ListedGroup()
                                .groupId(name)
                                .protocolType(protocolTypes.getOrDefault(name, "")))
                .toList();
    }

    private short groupError(String group) {
        return groupErrors.getOrDefault(group, ErrorCode.NONE).code();
    }

    private DescribeShareGroupOffsetsResponseGroup startOffsets(String name) {
        var response =
                new DescribeShareGroupOffsetsResponseGroup()
                        .groupId(name)
                        .errorCode(groupError(name));
        offsets.getOrDefault(name, Map.of())
                .forEach((topic, at) -> {
                    var start =
                            new DescribeShareGroupOffsetsResponsePartition()
                                    .startOffset(at.offset());
                    response.topics()
                            .add(
                                    new DescribeShareGroupOffsetsResponseTopic()
                                            .topicName(topic)
                                            .partitions(List.of(start)));
                });
        return response;
    }

    private AlterShareGroupOffsetsResponse alterStartOffsets(
            AlterShareGroupOffsetsRequest request) {
        if (groupsWithMembers.contains(request.groupId())) {
            return new AlterShareGroupOffsetsResponse().errorCode(ErrorCode.NON_EMPTY_GROUP.code());
        }
        for (var topic : request.topics()) {
            long start = topic.partitions().iterator().next().startOffset();
            shareGroup(request.groupId()).put(topic.topicName(), new Committed(start, "", -1));
        }
        return new AlterShareGroupOffsetsResponse();
    }

    private MetadataResponse metadata(MetadataRequest request, int broker) {
        assertThat(request.allowAutoTopicCreation()).isFalse();
        var response =
                new MetadataResponse()
                        .clusterId(id)
                        .brokers(
                                map(
                                        IntStream.rangeClosed(1, brokers).boxed().toList(),
                                        node ->
                                                new MetadataResponseBroker()
                                                        .nodeId(node)
                                                        .host(HOST)
                                                        .port(node)));
        Collection<String> names =
                request.topics() == null
                        ? topics.keySet()
                        : map(request.topics(), each -> requireNonNull(each.name()));
        for (String name : names) {
            Topic topic = topics.get(name);
            var entry = new MetadataResponseTopic().name(name);
            response.topics().add(entry);
            if (topic == null
                    || unlisted.contains(name)
                    || (topic.isUnknownToOneBroker && broker == 2)) {
                entry.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
            } else if (topic.isForbidden) {
                entry.errorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
            } else {
                for (int i = 0; i < topic.partitions; i++) {
                    entry.topicId(topic.id)
                            .partitions()
                            .add(
                                    new MetadataResponsePartition()
                                            .partitionIndex(i)
                                            .leaderId(topic.isOffline ? -1 : 1)
                                            .leaderEpoch(7));
                }
            }
        }
        return response;
    }

    private DescribeConfigsResult configs(DescribeConfigsResource resource, int broker) {
        var result = new DescribeConfigsResult().resourceName(resource.resourceName());
        Topic topic = topics.get(resource.resourceName());
        if (topic == null) {
            return result.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        var all = new TreeMap<>(defaults);
        all.putAll(topic.configs);
        String hidden = kafkaBrokers.contains(broker) ? TopicMirror.CONFIG : "";
        return result.configs(
                map(
                        all.keySet(),
                        name ->
                                new DescribeConfigsResourceResult()
                                        .name(name)
                                        .value(name.equals(hidden) ? null : all.get(name))
                                        .configSource(
                                                (byte) (topic.configs.containsKey(name) ? 1 : 5))));
    }

    private AlterConfigsResourceResponse validate(AlterConfigsResource resource) {
        ErrorCode error = mayAlterCluster ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        return new AlterConfigsResourceResponse()
                .resourceName(resource.resourceName())
                .errorCode(error.code());
    }

    private AlterConfigsResourceResponse alter(AlterConfigsResource resource) {
        var response = new AlterConfigsResourceResponse().resourceName(resource.resourceName());
        Topic topic = topic(resource.resourceName());
        for (var config : resource.configs()) {
            TopicMirror next = TopicMirror.parse(config.value());
            if (next != null && (topic.mirror() == null || !topic.mirror().mayBecome(next))) {
                return response.errorCode(ErrorCode.INVALID_CONFIG.code());
            }
        }
        resource.configs()
                .forEach(config -> topic.configs.compute(config.name(), (_, _) -> config.value()));
        return response;
    }

    private CreatableTopicResult createTopic(CreatableTopic wanted) {
        var result = new CreatableTopicResult().name(wanted.name());
        if (topics.containsKey(wanted.name())) {
            return result.errorCode(ErrorCode.TOPIC_ALREADY_EXISTS.code());
        }
        Topic topic = create(wanted.name(), 0);
        topic.partitions = wanted.numPartitions();
        wanted.configs()
                .forEach(
                        config -> topic.configs.put(config.name(), requireNonNull(config.value())));
        return result;
    }

    private ListOffsetsTopicResponse listOffsets(ListOffsetsTopic asked, boolean isStable) {
        Topic topic = topics.getOrDefault(asked.name(), new Topic());
        long end = isStable && topic.openFrom >= 0 ? topic.openFrom : topic.end;
        long offset =
                asked.partitions().getFirst().timestamp() == -2
                        ? Math.min(topic.start, topic.end)
                        : end;
        return new ListOffsetsTopicResponse()
                .name(asked.name())
                .partitions(
                        map(
                                asked.partitions(),
                                each ->
                                        new ListOffsetsPartitionResponse()
                                                .partitionIndex(each.partitionIndex())
                                                .offset(each.partitionIndex() == 0 ? offset : 0)));
    }

    private FetchResponse.FetchableTopicResponse fetch(FetchRequest.FetchTopic asked) {
        var response =
                new FetchResponse.FetchableTopicResponse()
                        .topic(asked.topic())
                        .topicId(asked.topicId());
        for (var each : asked.partitions()) {
            long end = each.partition() == 0 ? topic(asked.topic(), asked.topicId()).end : 0;
            long start = Math.min(topic(asked.topic(), asked.topicId()).start, end);
            boolean hasRecord = start <= each.fetchOffset() && each.fetchOffset() < end;
            ErrorCode error =
                    hasRecord || each.fetchOffset() == end
                            ? ErrorCode.NONE
                            : ErrorCode.OFFSET_OUT_OF_RANGE;
            if (topic(asked.topic(), asked.topicId()).error != ErrorCode.NONE) {
                error = topic(asked.topic(), asked.topicId()).error;
                hasRecord = false;
            }
            response.partitions()
                    .add(
                            new FetchResponse.PartitionData()
                                    .partitionIndex(each.partition())
                                    .errorCode(error.code())
                                    .records(
                                            new BufferedRecords(
                                                    hasRecord
                                                            ? batchAt(
                                                                    each.fetchOffset(),
                                                                    topic(
                                                                            asked.topic(),
                                                                            asked.topicId()))
                                                            : Unpooled.EMPTY_BUFFER))
                                    .logStartOffset(start)
                                    .highWatermark(end));
        }
        return response;
    }

    private static ByteBuf batchAt(long offset, Topic topic) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(offset).leaderEpoch(-1);
            if (topic.markers.get(offset) instanceof Boolean isCommit) {
                batch.transactional(true).producer(1, (short) 0, -1);
                ControlRecords.append(batch, 1_000, new EndTxnMarker(isCommit, 0));
            } else {
                batch.append(1_000, null, new byte[offset == topic.differentOffset ? 2 : 1]);
            }
            batch.finish();
        }
        return bytes;
    }

    private TopicProduceResponse produce(TopicProduceData data) {
        Topic topic = topic(data.name(), data.topicId());
        ErrorCode error =
                switch (topic.mirror() == null ? Stage.HALTED : topic.mirror().stage()) {
                    case COPYING -> topic.error;
                    case HALTED -> CopyWrite.NOT_COPYING;
                    case CLOSING -> CopyWrite.CLOSED;
                };
        var response = new TopicProduceResponse().name(data.name()).topicId(data.topicId());
        for (var each : data.partitionData()) {
            if (error == ErrorCode.NONE
                    && each.records() instanceof BufferedRecords(var batch)
                    && batch.isReadable()) {
                topic.end = batch.getLong(batch.readerIndex()) + 1;
            }
            var position = new CopyWrite(7, each.index() == 0 ? topic.end : 0);
            response.partitionResponses()
                    .add(
                            new PartitionProduceResponse()
                                    .index(each.index())
                                    .errorCode(error.code())
                                    .unknownTaggedFields(
                                            topic.error == ErrorCode.NONE
                                                    ? position.fields()
                                                    : List.of()));
        }
        return response;
    }

    private TopicResponse producers(TopicRequest asked) {
        var producer =
                new ProducerState()
                        .producerId(TopicMirror.PRODUCER_ID_MIN)
                        .currentTxnStartOffset(topic(asked.name()).openFrom);
        var second =
                new ProducerState()
                        .producerId(TopicMirror.PRODUCER_ID_MIN + 1)
                        .currentTxnStartOffset(topic(asked.name()).alsoOpenFrom);
        return new TopicResponse()
                .name(asked.name())
                .partitions(
                        map(
                                asked.partitionIndexes(),
                                index ->
                                        new PartitionResponse()
                                                .partitionIndex(index)
                                                .activeProducers(List.of(producer, second))));
    }

    private DescribedGroup members(String group) {
        return new DescribedGroup()
                .groupId(group)
                .members(
                        groupsWithMembers.contains(group)
                                ? List.of(new DescribedGroupMember())
                                : List.of());
    }

    private OffsetFetchResponse fetchOneGroup(String name) {
        var response = new OffsetFetchResponse().errorCode(groupError(name));
        group(name)
                .forEach((topic, at) -> {
                    var partition =
                            new OffsetFetchResponsePartition()
                                    .committedOffset(at.offset())
                                    .metadata(at.metadata())
                                    .committedLeaderEpoch(at.leaderEpoch());
                    response.topics()
                            .add(
                                    new OffsetFetchResponseTopic()
                                            .name(topic)
                                            .partitions(List.of(partition)));
                });
        return response;
    }

    private OffsetFetchResponseGroup fetchGroup(OffsetFetchRequestGroup asked) {
        String name = asked.groupId();
        var response = new OffsetFetchResponseGroup().groupId(name).errorCode(groupError(name));
        (MirrorNote.isNoteGroup(name) ? notes : offsets)
                .getOrDefault(name, Map.of())
                .forEach((topic, at) -> {
                    var partition =
                            new OffsetFetchResponsePartitions()
                                    .unknownTaggedFields(
                                            recordsOrigins
                                                    ? OffsetOrigin.fields(copies.contains(at))
                                                    : List.of())
                                    .committedOffset(at.offset())
                                    .metadata(at.metadata())
                                    .committedLeaderEpoch(at.leaderEpoch());
                    response.topics()
                            .add(
                                    new OffsetFetchResponseTopics()
                                            .name(topic)
                                            .partitions(List.of(partition)));
                });
        return response;
    }

    private OffsetCommitResponse commit(OffsetCommitRequest request) {
        if (groupsWithMembers.contains(request.groupId())) {
            return Apis.OFFSET_COMMIT.errorReply(request, (short) 9, ErrorCode.UNKNOWN_MEMBER_ID);
        }
        for (var topic : request.topics()) {
            var at = topic.partitions().getFirst();
            CopyCommit copy = CopyCommit.find(at.unknownTaggedFields());
            assertThat(copy == null).isEqualTo(MirrorNote.isNoteGroup(request.groupId()));
            Map<String, Committed> group = group(request.groupId());
            if (copy != null && !holds(copy, group.get(topic.name()))) {
                return Apis.OFFSET_COMMIT.errorReply(request, (short) 9, CopyCommit.CONFLICT);
            }
            committedMs.put(request.groupId(), loop.wallMs());
            var committed =
                    new Committed(
                            at.committedOffset(),
                            requireNonNull(at.committedMetadata()),
                            at.committedLeaderEpoch());
            group.put(topic.name(), committed);
            if (copy != null && copy.isCopy()) {
                copies.add(committed);
            }
        }
        return new OffsetCommitResponse();
    }

    private static boolean holds(CopyCommit copy, @Nullable Committed known) {
        return copy.expectedOffset() == (known == null ? -1 : known.offset());
    }

    private static <T, R> List<R> map(Collection<T> items, Function<T, R> mapper) {
        return items.stream().map(mapper).toList();
    }

    private final class Channel implements PeerChannel {
        private final PeerAddress address;
        private final VersionCap cap;

        Channel(PeerAddress address, VersionCap cap) {
            this.address = address;
            this.cap = cap;
        }

        @Override
        @SuppressWarnings("unchecked") // handle returns the response type of the request
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> builder,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            Integer old = isSource ? KAFKA_2_1.get(api.key()) : null;
            short version = old == null ? cap.highest(api) : old.shortValue();
            Q request = builder.build(version);
            // This throws if the version lacks a field that is in use.
            request.write(new MessageWriter(Unpooled.buffer()), version);
            requests.add(api.key());
            boolean isUp = !unreachable.contains(address.port());
            if (!isUp || rejectsCredentials) {
                boolean isRejected = isUp && !builder.retriesAuthentication();
                var failed =
                        new PeerOutcome.Failed<R>(
                                false, isRejected, isRejected ? "wrong password" : "timed out");
                loop.schedule(isRejected ? 1 : timeoutMs, () -> onDone.accept(failed));
                return;
            }
            loop.schedule(
                    api.key() == ApiKey.FETCH ? 300 : 1,
                    () ->
                            onDone.accept(
                                    accepts.test(request)
                                            ? new PeerOutcome.Responded<>(
                                                    (R) handle(request, address.port()), version)
                                            : new PeerOutcome.Failed<>(false, "disconnected")));
        }

        @Override
        public TaskQueue loop() {
            return loop;
        }

        @Override
        public void close() {}
    }
}

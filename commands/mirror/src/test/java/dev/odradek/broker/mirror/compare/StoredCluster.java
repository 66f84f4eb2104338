package dev.odradek.broker.mirror.compare;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.StubbedClusters;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.ListGroupsResponse.ListedGroup;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse.OngoingTopicReassignment;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseBroker;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopic;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// A cluster whose contents a test sets directly. It serves only reads, and redirects every fetch
/// to a follower if the version of the request allows that.
final class StoredCluster {
    static final long LATENCY_MS = 5;

    private static final int REDIRECTS_SINCE = 11;
    private static final int UNBATCHED_OFFSET_FETCH = 5;

    static final class Topic {
        final List<StoredLog> logs = new ArrayList<>();
        final Map<String, String> overrides = new TreeMap<>();
        Uuid id = new Uuid(1, 1);
        int replicas = 1;
        int removingReplicas;
        int leader;
        ErrorCode configError = ErrorCode.NONE;
    }

    final Map<String, Topic> topics = new TreeMap<>();
    final Map<String, String> defaults = new TreeMap<>();
    final Map<String, Map<TopicPartition, Committed>> groups = new TreeMap<>();
    final Set<String> shareGroups = new TreeSet<>();
    final Set<Integer> unreachable = new TreeSet<>();
    String id;
    int brokers = 2;
    int batchesPerFetch = Integer.MAX_VALUE;
    ErrorCode groupError = ErrorCode.NONE;

    /// Called before each fetch is served.
    Runnable beforeFetch = () -> {};

    /// May change each response to a fetch.
    BiConsumer<FetchRequest, FetchResponse> afterFetch = (_, _) -> {};

    int fetches;
    int openChannels;

    private final TaskQueue loop;
    private final boolean isSource;

    StoredCluster(TaskQueue loop, boolean isSource) {
        this.loop = loop;
        this.isSource = isSource;
        this.id = isSource ? "old" : "new";
        defaults.put("cleanup.policy", "delete");
        defaults.put("retention.ms", "604800000");
        defaults.put("max.message.bytes", "1048588");
        defaults.put("min.insync.replicas", "1");
    }

    Topic create(String name, int partitions) {
        var topic = new Topic();
        while (topic.logs.size() < partitions) {
            topic.logs.add(new StoredLog());
        }
        topics.put(name, topic);
        return topic;
    }

    RemoteCluster connect() {
        return StubbedClusters.client(isSource, new PeerAddress(id, 0), loop, Channel::new);
    }

    private Message respond(Message request, int broker, short version) {
        return switch (request) {
            case MetadataRequest _ -> metadata();
            case DescribeConfigsRequest each -> configs(each);
            case ListOffsetsRequest each -> offsets(each);
            case FetchRequest each -> fetch(each, broker, version);
            case ListGroupsRequest _ -> broker == 0 ? listGroups() : new ListGroupsResponse();
            case OffsetFetchRequest each ->
                    isSource
                            ? commits(each.groupId())
                            : new OffsetFetchResponse()
                                    .groups(
                                            each.groups().stream()
                                                    .map(group -> batchedCommits(group.groupId()))
                                                    .toList());
            case DescribeShareGroupOffsetsRequest each ->
                    new DescribeShareGroupOffsetsResponse()
                            .groups(
                                    each.groups().stream()
                                            .map(group -> startOffsets(group.groupId()))
                                            .toList());
            case ListPartitionReassignmentsRequest _ -> reassignments();
            default -> throw new AssertionError("Not a read: " + request);
        };
    }

    private MetadataResponse metadata() {
        var response = new MetadataResponse().clusterId(id).controllerId(0);
        for (int i = 0; i < brokers; i++) {
            response.brokers().add(new MetadataResponseBroker().nodeId(i).host(id).port(i));
        }
        topics.forEach((name, topic) -> {
            var described = new MetadataResponseTopic().name(name).topicId(topic.id);
            for (int i = 0; i < topic.logs.size(); i++) {
                described
                        .partitions()
                        .add(
                                new MetadataResponsePartition()
                                        .partitionIndex(i)
                                        .leaderId(topic.leader)
                                        .replicaNodes(Collections.nCopies(topic.replicas, 0)));
            }
            response.topics().add(described);
        });
        return response;
    }

    private DescribeConfigsResponse configs(DescribeConfigsRequest request) {
        var response = new DescribeConfigsResponse();
        for (var resource : request.resources()) {
            Topic topic = requireNonNull(topics.get(resource.resourceName()));
            var values = new TreeMap<>(defaults);
            values.putAll(topic.overrides);
            var result =
                    new DescribeConfigsResult()
                            .resourceName(resource.resourceName())
                            .errorCode(topic.configError.code());
            values.forEach((name, value) -> {
                byte origin = (byte) (topic.overrides.containsKey(name) ? 1 : 5);
                var config = new DescribeConfigsResourceResult().name(name).value(value);
                result.configs().add(config.configSource(origin));
            });
            response.results().add(result);
        }
        return response;
    }

    private ListOffsetsResponse offsets(ListOffsetsRequest request) {
        var response = new ListOffsetsResponse();
        for (var topic : request.topics()) {
            var listed = new ListOffsetsTopicResponse().name(topic.name());
            for (var each : topic.partitions()) {
                StoredLog log = log(topic.name(), each.partitionIndex());
                listed.partitions()
                        .add(
                                new ListOffsetsPartitionResponse()
                                        .partitionIndex(each.partitionIndex())
                                        .offset(offset(log, each.timestamp(), request)));
            }
            response.topics().add(listed);
        }
        return response;
    }

    private static long offset(StoredLog log, long timestamp, ListOffsetsRequest request) {
        if (timestamp == -2) {
            return log.start;
        }
        if (timestamp == -1) {
            return request.isolationLevel() == 0 ? log.end : log.lastStable();
        }
        return log.batches.stream()
                .flatMap(batch -> batch.entries.stream())
                .filter(each -> each.offset() >= log.start && each.timestampMs() >= timestamp)
                .mapToLong(StoredBatch.Entry::offset)
                .findFirst()
                .orElse(-1);
    }

    private FetchResponse fetch(FetchRequest request, int broker, short version) {
        fetches++;
        beforeFetch.run();
        String topic = request.topics().getFirst().topic();
        var wanted = request.topics().getFirst().partitions().getFirst();
        StoredLog log = log(topic, wanted.partition());
        var data = new PartitionData().highWatermark(log.end).logStartOffset(log.start);
        if (broker != requireNonNull(topics.get(topic)).leader) {
            data.errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
        } else if (wanted.fetchOffset() < log.start || wanted.fetchOffset() > log.end) {
            data.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        } else if (version >= REDIRECTS_SINCE) {
            data.preferredReadReplica(broker + 1);
        } else {
            data.records(
                    new BufferedRecords(
                            read(log, wanted.fetchOffset(), wanted.partitionMaxBytes())));
        }
        var result = new FetchableTopicResponse().topic(topic).partitions(List.of(data));
        var response = new FetchResponse().responses(List.of(result));
        afterFetch.accept(request, response);
        return response;
    }

    /// The size limit cuts any batch but the first.
    private ByteBuf read(StoredLog log, long offset, int bytesMax) {
        ByteBuf bytes = Unpooled.buffer();
        int count = 0;
        for (StoredBatch batch : log.batches) {
            if (batch.last >= offset) {
                bytes.writeBytes(batch.encode());
                if (++count == batchesPerFetch || bytes.writerIndex() >= bytesMax) {
                    return count == 1
                            ? bytes
                            : bytes.writerIndex(Math.min(bytes.writerIndex(), bytesMax));
                }
            }
        }
        return bytes;
    }

    private StoredLog log(String topic, int partition) {
        return requireNonNull(topics.get(topic)).logs.get(partition);
    }

    private ListGroupsResponse listGroups() {
        var response = new ListGroupsResponse();
        for (String group : groups.keySet()) {
            String type = shareGroups.contains(group) ? "share" : "consumer";
            response.groups().add(new ListedGroup().groupId(group).protocolType(type));
        }
        return response;
    }

    private OffsetFetchResponse commits(String group) {
        var response = new OffsetFetchResponse().errorCode(groupError.code());
        groups.getOrDefault(group, Map.of())
                .forEach((partition, commit) -> {
                    var offset =
                            new OffsetFetchResponsePartition()
                                    .partitionIndex(partition.partition())
                                    .committedOffset(commit.offset())
                                    .committedLeaderEpoch(commit.leaderEpoch())
                                    .metadata(commit.metadata());
                    var topic = new OffsetFetchResponseTopic().name(partition.topic());
                    response.topics().add(topic.partitions(List.of(offset)));
                });
        return response;
    }

    private DescribeShareGroupOffsetsResponseGroup startOffsets(String name) {
        var group = new DescribeShareGroupOffsetsResponseGroup().groupId(name);
        groups.getOrDefault(name, Map.of())
                .forEach((partition, start) -> {
                    var offset =
                            new DescribeShareGroupOffsetsResponsePartition()
                                    .partitionIndex(partition.partition())
                                    .startOffset(start.offset());
                    var topic =
                            new DescribeShareGroupOffsetsResponseTopic()
                                    .topicName(partition.topic());
                    group.topics().add(topic.partitions(List.of(offset)));
                });
        return group;
    }

    private ListPartitionReassignmentsResponse reassignments() {
        var response = new ListPartitionReassignmentsResponse();
        topics.forEach((name, topic) -> {
            var partition =
                    new OngoingPartitionReassignment()
                            .replicas(Collections.nCopies(topic.replicas, 0))
                            .removingReplicas(Collections.nCopies(topic.removingReplicas, 0));
            response.topics()
                    .add(new OngoingTopicReassignment().name(name).partitions(List.of(partition)));
        });
        return response;
    }

    private OffsetFetchResponseGroup batchedCommits(String name) {
        var group = new OffsetFetchResponseGroup().groupId(name).errorCode(groupError.code());
        groups.getOrDefault(name, Map.of())
                .forEach((partition, commit) -> {
                    var offset =
                            new OffsetFetchResponsePartitions()
                                    .unknownTaggedFields(
                                            OffsetOrigin.fields(
                                                    commit.origin() == OffsetOrigin.COPY))
                                    .partitionIndex(partition.partition())
                                    .committedOffset(commit.offset())
                                    .committedLeaderEpoch(commit.leaderEpoch())
                                    .metadata(commit.metadata());
                    var topic = new OffsetFetchResponseTopics().name(partition.topic());
                    group.topics().add(topic.partitions(List.of(offset)));
                });
        return group;
    }

    private final class Channel implements PeerChannel {
        private final int broker;
        private final VersionCap cap;

        Channel(PeerAddress address, VersionCap cap) {
            this.broker = address.port();
            this.cap = cap;
            openChannels++;
        }

        @Override
        @SuppressWarnings("unchecked") // each request has its own type of response
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> request,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            short version =
                    isSource && api.key() == ApiKey.OFFSET_FETCH
                            ? UNBATCHED_OFFSET_FETCH
                            : cap.highest(api);
            loop.schedule(
                    LATENCY_MS,
                    () ->
                            onDone.accept(
                                    unreachable.contains(broker)
                                            ? new PeerOutcome.Failed<>(true, "refused")
                                            : new PeerOutcome.Responded<>(
                                                    (R)
                                                            respond(
                                                                    request.build(version),
                                                                    broker,
                                                                    version),
                                                    version)));
        }

        @Override
        public TaskQueue loop() {
            return loop;
        }

        @Override
        public void close() {
            openChannels--;
        }
    }
}

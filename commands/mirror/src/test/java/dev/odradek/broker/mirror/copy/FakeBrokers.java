package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.StubbedClusters;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Thirty brokers with one topic. As a source, they accept only the request versions of Kafka 2.1,
/// unless the topic has an ID.
final class FakeBrokers {
    static final String CLUSTER_ID = "cluster";
    static final long ROUND_TRIP_MS = 20;

    final List<FakeLog> logs = new ArrayList<>();
    final FakeSessions sessions = new FakeSessions();
    final Map<String, String> configs = new TreeMap<>();
    String name = "orders";
    Uuid topicId = Uuid.ZERO;
    int fetchVersionMax = Short.MAX_VALUE;
    boolean redirects;

    /// Whether each fetch takes its maximum wait, as if there were no records.
    boolean isIdle;

    ErrorCode readError = ErrorCode.NONE;
    ErrorCode deleteError = ErrorCode.NONE;
    int stalledBroker = -1;
    int throttleMs;
    ErrorCode writeError = ErrorCode.NONE;
    boolean losesNextWrite;
    boolean appendsOneBatchPerWrite;
    Runnable beforeWrite = () -> {};
    int quotaWindowBytes = Integer.MAX_VALUE;
    int remoteReadMs;
    int fetchedPartitions;
    int fetches;
    long fetchedBytes;
    int requests;

    /// The size of the requests, and of the responses while [#isIdle], without their headers.
    long wireBytes;

    private final boolean isSource;
    private final TaskQueue loop;

    FakeBrokers(boolean isSource, TaskQueue loop) {
        this.isSource = isSource;
        this.loop = loop;
    }

    FakeLog log(int partition) {
        while (logs.size() <= partition) {
            logs.add(new FakeLog());
        }
        return logs.get(partition);
    }

    RemoteCluster client() {
        return StubbedClusters.client(
                isSource,
                new PeerAddress("broker", 1),
                loop,
                (to, cap) -> new Channel(to.port() - 1, cap));
    }

    private Message respond(Message request, short version) {
        return switch (request) {
            case MetadataRequest _ -> metadata();
            case FetchRequest fetch -> fetch(fetch, version);
            case DescribeConfigsRequest _ -> describeConfigs();
            case DescribeProducersRequest describe -> describeProducers(describe);
            case ProduceRequest produce -> produce(produce);
            case ListOffsetsRequest list -> listOffsets(list);
            case OffsetForLeaderEpochRequest epochs -> epochEnds(epochs);
            case DeleteRecordsRequest delete -> deleteRecords(delete);
            default -> throw new AssertionError(request);
        };
    }

    private Message metadata() {
        var topic = new MetadataResponse.MetadataResponseTopic().name(name).topicId(topicId);
        for (int i = 0; i < logs.size(); i++) {
            topic.partitions()
                    .add(
                            new MetadataResponse.MetadataResponsePartition()
                                    .partitionIndex(i)
                                    .leaderId(log(i).leader)
                                    .leaderEpoch(log(i).epoch));
        }
        var response = new MetadataResponse().clusterId(CLUSTER_ID).topics(List.of(topic));
        for (int id = 0; id < 30; id++) {
            response.brokers()
                    .add(
                            new MetadataResponse.MetadataResponseBroker()
                                    .nodeId(id)
                                    .host("broker")
                                    .port(id + 1));
        }
        return response;
    }

    private FetchResponse fetch(FetchRequest request, short version) {
        fetches++;
        FakeSessions.Session session = sessions.open(request);
        if (session == null) {
            return new FetchResponse().errorCode(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code());
        }
        if (throttleMs > 0) {
            return throttled(request, throttleMs);
        }
        var results = new ArrayList<PartitionData>();
        int bytes = 0;
        for (var asked : session.partitions()) {
            FakeLog log = log(asked.partition());
            var result = new PartitionData().partitionIndex(asked.partition()).highWatermark(-1);
            results.add(result);
            fetchedPartitions++;
            if (readError != ErrorCode.NONE) {
                result.errorCode(readError.code());
            } else if (version > 12 && !session.topicId.equals(topicId)) {
                result.errorCode(ErrorCode.UNKNOWN_TOPIC_ID.code());
            } else if (asked.currentLeaderEpoch() != log.epoch) {
                result.errorCode(ErrorCode.FENCED_LEADER_EPOCH.code());
            } else if (asked.fetchOffset() < log.start || asked.fetchOffset() > log.end) {
                result.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
            } else {
                boolean isRedirected = redirects && version > 10;
                ByteBuf records =
                        isRedirected || request.maxWaitMs() < remoteReadMs
                                ? Unpooled.EMPTY_BUFFER
                                : log.read(
                                        asked.fetchOffset(),
                                        Math.min(
                                                asked.partitionMaxBytes(),
                                                request.maxBytes() - bytes),
                                        bytes == 0);
                bytes += records.readableBytes();
                result.highWatermark(log.highWatermark())
                        .lastStableOffset(log.highWatermark())
                        .logStartOffset(log.start)
                        .preferredReadReplica(isRedirected ? log.leader + 1 : -1)
                        .records(new BufferedRecords(records));
            }
        }
        if (bytes > quotaWindowBytes) {
            return throttled(request, 100);
        }
        fetchedBytes += bytes;
        var topic =
                new FetchResponse.FetchableTopicResponse()
                        .topic(name)
                        .topicId(version > 12 ? session.topicId : Uuid.ZERO)
                        .partitions(session.changes(results));
        return new FetchResponse()
                .sessionId(session.id)
                .responses(topic.partitions().isEmpty() ? List.of() : List.of(topic));
    }

    private static FetchResponse throttled(FetchRequest request, int timeMs) {
        return new FetchResponse()
                .sessionId(request.sessionEpoch() > 0 ? request.sessionId() : 0)
                .throttleTimeMs(timeMs);
    }

    private Message describeConfigs() {
        var result = new DescribeConfigsResponse.DescribeConfigsResult().resourceName(name);
        configs.forEach((key, value) ->
                result.configs().add(new DescribeConfigsResourceResult().name(key).value(value)));
        return new DescribeConfigsResponse().results(List.of(result));
    }

    private Message describeProducers(DescribeProducersRequest request) {
        var topic = new DescribeProducersResponse.TopicResponse().name(name);
        for (int index : request.topics().getFirst().partitionIndexes()) {
            var result = new DescribeProducersResponse.PartitionResponse().partitionIndex(index);
            log(index)
                    .openTransactions()
                    .forEach((id, offset) ->
                            result.activeProducers()
                                    .add(
                                            new ProducerState()
                                                    .producerId(id)
                                                    .currentTxnStartOffset(offset)));
            topic.partitions().add(result);
        }
        return new DescribeProducersResponse().topics(List.of(topic));
    }

    private Message produce(ProduceRequest request) {
        var topic = new ProduceResponse.TopicProduceResponse().name(name);
        for (var asked : request.topicData().getFirst().partitionData()) {
            FakeLog log = log(asked.index());
            ErrorCode error = writeError == ErrorCode.NONE ? write(log, asked) : writeError;
            topic.partitionResponses()
                    .add(
                            new ProduceResponse.PartitionProduceResponse()
                                    .index(asked.index())
                                    .errorCode(error.code())
                                    .unknownTaggedFields(
                                            new CopyWrite(log.epoch, log.end).fields()));
        }
        return new ProduceResponse().responses(List.of(topic));
    }

    private ErrorCode write(FakeLog log, PartitionProduceData asked) {
        if (asked.records() instanceof BufferedRecords(ByteBuf bytes) && bytes.isReadable()) {
            beforeWrite.run();
            if (!new CopyWrite(log.epoch, log.end)
                    .equals(CopyWrite.find(asked.unknownTaggedFields()))) {
                return CopyWrite.WRONG_POSITION;
            }
            if (losesNextWrite) {
                losesNextWrite = false;
                log.epoch++;
                return ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
            int firstBytes = new RecordBatchView().wrap(bytes, bytes.readerIndex()).sizeBytes();
            if (appendsOneBatchPerWrite && firstBytes < bytes.readableBytes()) {
                log.add(bytes.slice(bytes.readerIndex(), firstBytes));
                return CopyWrite.PARTIAL;
            }
            log.add(bytes);
        }
        return ErrorCode.NONE;
    }

    private Message listOffsets(ListOffsetsRequest request) {
        var topic = new ListOffsetsResponse.ListOffsetsTopicResponse().name(name);
        for (var asked : request.topics().getFirst().partitions()) {
            FakeLog log = log(asked.partitionIndex());
            ErrorCode error =
                    asked.currentLeaderEpoch() == log.epoch
                            ? ErrorCode.NONE
                            : ErrorCode.FENCED_LEADER_EPOCH;
            topic.partitions()
                    .add(
                            new ListOffsetsResponse.ListOffsetsPartitionResponse()
                                    .partitionIndex(asked.partitionIndex())
                                    .errorCode(error.code())
                                    .offset(
                                            asked.timestamp() == -2
                                                    ? log.start
                                                    : log.highWatermark()));
        }
        return new ListOffsetsResponse().topics(List.of(topic));
    }

    private Message epochEnds(OffsetForLeaderEpochRequest request) {
        var topic = new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult().topic(name);
        for (var asked : request.topics().getFirst().partitions()) {
            topic.partitions()
                    .add(
                            new OffsetForLeaderEpochResponse.EpochEndOffset()
                                    .partition(asked.partition())
                                    .endOffset(
                                            log(asked.partition())
                                                    .endOfEpoch(asked.leaderEpoch())));
        }
        return new OffsetForLeaderEpochResponse().topics(List.of(topic));
    }

    private Message deleteRecords(DeleteRecordsRequest request) {
        var topic = new DeleteRecordsResponse.DeleteRecordsTopicResult().name(name);
        for (var asked : request.topics().getFirst().partitions()) {
            FakeLog log = log(asked.partitionIndex());
            if (deleteError == ErrorCode.NONE) {
                log.start = Math.max(log.start, asked.offset());
            }
            topic.partitions()
                    .add(
                            new DeleteRecordsResponse.DeleteRecordsPartitionResult()
                                    .partitionIndex(asked.partitionIndex())
                                    .errorCode(deleteError.code()));
        }
        return new DeleteRecordsResponse().topics(List.of(topic));
    }

    private final class Channel implements PeerChannel {
        private final int broker;
        private final VersionCap cap;

        Channel(int broker, VersionCap cap) {
            this.broker = broker;
            this.cap = cap;
        }

        @Override
        @SuppressWarnings("unchecked") // Each request has the response of its API.
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> builder,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            if (broker == stalledBroker && api.key() != ApiKey.METADATA) {
                var _ =
                        loop.schedule(
                                timeoutMs,
                                () -> onDone.accept(new PeerOutcome.Failed<>(false, "timed out")));
                return;
            }
            short version = version(api);
            Q request = builder.build(version);
            requests++;
            count(request, version);
            Runnable respond =
                    () -> {
                        Message response = respond(request, version);
                        if (isIdle) {
                            count(response, version);
                        }
                        onDone.accept(new PeerOutcome.Responded<>((R) response, version));
                    };
            long waitMs = isIdle && request instanceof FetchRequest fetch ? fetch.maxWaitMs() : 0;
            var _ = loop.schedule(ROUND_TRIP_MS + waitMs, respond);
        }

        /// Throws if the version lacks a field that is in use.
        private void count(Message message, short version) {
            ByteBuf bytes = Unpooled.buffer();
            message.write(new MessageWriter(bytes), version);
            wireBytes += bytes.readableBytes();
        }

        private short version(Api<?, ?> api) {
            if (isSource && topicId.isZero()) {
                return versionOfKafka21(api);
            }
            return api.key() == ApiKey.FETCH
                    ? (short) Math.min(cap.highest(api), fetchVersionMax)
                    : cap.highest(api);
        }

        private static short versionOfKafka21(Api<?, ?> api) {
            return switch (api.key()) {
                case FETCH -> 10;
                case METADATA -> 7;
                case LIST_OFFSETS -> 4;
                case OFFSET_FOR_LEADER_EPOCH, DESCRIBE_CONFIGS -> 2;
                default -> throw new AssertionError(api);
            };
        }

        @Override
        public TaskQueue loop() {
            return loop;
        }

        @Override
        public void close() {}
    }
}

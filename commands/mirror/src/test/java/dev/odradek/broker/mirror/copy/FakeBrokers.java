package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.StubbedClusters;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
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
import java.util.function.Consumer;

/// Thirty brokers with one topic. As a source, they accept only the request versions of Kafka 2.1.
final class FakeBrokers {
    static final String TOPIC = "orders";
    static final String CLUSTER_ID = "cluster";
    static final long ROUND_TRIP_MS = 20;

    final List<FakeLog> logs = new ArrayList<>();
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
                isSource, new PeerAddress("broker", 1), loop, to -> new Channel(to.port() - 1));
    }

    private Message respond(Message request) {
        return switch (request) {
            case MetadataRequest _ -> metadata();
            case FetchRequest fetch -> fetch(fetch);
            case ProduceRequest produce -> produce(produce);
            case ListOffsetsRequest list -> listOffsets(list);
            case OffsetForLeaderEpochRequest epochs -> epochEnds(epochs);
            case DeleteRecordsRequest delete -> deleteRecords(delete);
            default -> throw new AssertionError(request);
        };
    }

    private Message metadata() {
        var topic = new MetadataResponse.MetadataResponseTopic().name(TOPIC);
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

    private Message fetch(FetchRequest request) {
        fetches++;
        if (throttleMs > 0) {
            return new FetchResponse().throttleTimeMs(throttleMs);
        }
        var topic = new FetchResponse.FetchableTopicResponse().topic(TOPIC);
        int bytes = 0;
        for (var asked : request.topics().getFirst().partitions()) {
            FakeLog log = log(asked.partition());
            var result = new FetchResponse.PartitionData().partitionIndex(asked.partition());
            topic.partitions().add(result);
            fetchedPartitions++;
            if (asked.currentLeaderEpoch() != log.epoch) {
                result.errorCode(ErrorCode.FENCED_LEADER_EPOCH.code());
            } else if (asked.fetchOffset() < log.start || asked.fetchOffset() > log.end) {
                result.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
            } else {
                ByteBuf records =
                        request.maxWaitMs() < remoteReadMs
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
                        .records(new BufferedRecords(records));
            }
        }
        if (bytes > quotaWindowBytes) {
            return new FetchResponse().throttleTimeMs(100);
        }
        fetchedBytes += bytes;
        return new FetchResponse().responses(List.of(topic));
    }

    private Message produce(ProduceRequest request) {
        var topic = new ProduceResponse.TopicProduceResponse().name(TOPIC);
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
        var topic = new ListOffsetsResponse.ListOffsetsTopicResponse().name(TOPIC);
        for (var asked : request.topics().getFirst().partitions()) {
            topic.partitions()
                    .add(
                            new ListOffsetsResponse.ListOffsetsPartitionResponse()
                                    .partitionIndex(asked.partitionIndex())
                                    .offset(log(asked.partitionIndex()).start));
        }
        return new ListOffsetsResponse().topics(List.of(topic));
    }

    private Message epochEnds(OffsetForLeaderEpochRequest request) {
        var topic = new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult().topic(TOPIC);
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
        var topic = new DeleteRecordsResponse.DeleteRecordsTopicResult().name(TOPIC);
        for (var asked : request.topics().getFirst().partitions()) {
            FakeLog log = log(asked.partitionIndex());
            log.start = Math.max(log.start, asked.offset());
            topic.partitions()
                    .add(
                            new DeleteRecordsResponse.DeleteRecordsPartitionResult()
                                    .partitionIndex(asked.partitionIndex()));
        }
        return new DeleteRecordsResponse().topics(List.of(topic));
    }

    private final class Channel implements PeerChannel {
        private final int broker;

        Channel(int broker) {
            this.broker = broker;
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
            short version = isSource ? versionOfKafka21(api) : api.highestVersion();
            Q request = builder.build(version);
            request.write(new MessageWriter(Unpooled.buffer()), version);
            var _ =
                    loop.schedule(
                            ROUND_TRIP_MS,
                            () ->
                                    onDone.accept(
                                            new PeerOutcome.Responded<>(
                                                    (R) respond(request), version)));
        }

        private static short versionOfKafka21(Api<?, ?> api) {
            return switch (api.key()) {
                case FETCH -> 10;
                case METADATA -> 7;
                case LIST_OFFSETS -> 4;
                case OFFSET_FOR_LEADER_EPOCH -> 2;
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

package dev.odradek.broker.tier.topic;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.topic.Brokers;
import dev.odradek.broker.client.topic.Brokers.Lane;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The brokers and the controller, as far as a catalog can tell: one log for each partition of
/// `__remote_log_metadata`, with leader epochs and sequence numbers, and the cluster's topics.
final class FakeMetadataTopic {
    static final int PARTITIONS = 3;
    private static final String NAME = InternalTopics.REMOTE_LOG_METADATA;

    /// Decides the fate of each request.
    enum Fault {
        NONE,
        REQUEST_LOST,
        RESPONSE_LOST,
        /// The sender sees a timeout, and the request arrives seconds later.
        LATE
    }

    private record Batch(
            long offset,
            int epoch,
            long producerId,
            int producerEpoch,
            int sequence,
            List<byte[]> values) {
        long nextOffset() {
            return offset + values.size();
        }
    }

    private static final class Log {
        final List<Batch> batches = new ArrayList<>();
        long startOffset;
        int epoch;
        int leader;

        long endOffset() {
            return batches.isEmpty() ? 0 : batches.getLast().nextOffset();
        }
    }

    private final TaskQueue timers;
    private final List<Log> logs = new ArrayList<>();
    private final List<BiConsumer<ImageDelta, ClusterImage>> subscribers = new ArrayList<>();
    private final List<Runnable> parked = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private Uuid topicId = Uuid.ZERO;
    private long nextId;

    Function<ApiKey, Fault> faults = _ -> Fault.NONE;

    /// The error of all Produce requests, or of all reads, unless it is NONE.
    ErrorCode writeError = ErrorCode.NONE;

    ErrorCode readError = ErrorCode.NONE;
    ErrorCode creationError = ErrorCode.NONE;

    CreateTopicsRequest.@Nullable CreatableTopic created;
    int requests;
    long fetchedRecords;

    FakeMetadataTopic(TaskQueue timers) {
        this.timers = timers;
    }

    void subscribe(BiConsumer<ImageDelta, ClusterImage> subscriber) {
        subscribers.add(subscriber);
        subscriber.accept(ImageDelta.between(ClusterImage.EMPTY, image), image);
    }

    private void publish(List<Message> records) {
        var delta = new ImageDelta(image);
        records.forEach(record -> delta.replay(VersionedRecord.of(record, 0)));
        image = delta.apply(image.provenance());
        subscribers.forEach(subscriber -> subscriber.accept(delta, image));
        wake();
    }

    /// Creates a topic with one partition.
    RemotePartitionId createTopic(String name) {
        var id = new Uuid(7, ++nextId);
        publish(
                List.of(
                        new TopicRecord().name(name).topicId(id),
                        new PartitionRecord()
                                .topicId(id)
                                .partitionId(0)
                                .replicas(List.of(0))
                                .isr(List.of(0))));
        return new RemotePartitionId(id, new TopicPartition(name, 0));
    }

    void deleteTopic(Uuid id) {
        publish(List.of(new RemoveTopicRecord().topicId(id)));
    }

    /// Creates the metadata topic, led by broker 0.
    void create() {
        topicId = new Uuid(1, ++nextId);
        logs.clear();
        var records =
                new ArrayList<Message>(List.of(new TopicRecord().name(NAME).topicId(topicId)));
        for (int i = 0; i < PARTITIONS; i++) {
            logs.add(new Log());
            records.add(registration(i));
        }
        publish(records);
    }

    /// Adds partitions, as a Kafka controller permits. [#append] keeps the original count, as a
    /// running Kafka broker does.
    void growTo(int count) {
        var records = new ArrayList<Message>();
        while (logs.size() < count) {
            logs.add(new Log());
            records.add(registration(logs.size() - 1));
        }
        publish(records);
    }

    void delete() {
        Uuid deleted = topicId;
        topicId = Uuid.ZERO;
        deleteTopic(deleted);
    }

    private PartitionRecord registration(int partition) {
        Log log = logs.get(partition);
        return new PartitionRecord()
                .topicId(topicId)
                .partitionId(partition)
                .replicas(List.of(0, 1, 2))
                .isr(List.of(0, 1, 2))
                .leader(log.leader)
                .leaderEpoch(log.epoch)
                .partitionEpoch(log.epoch);
    }

    /// Makes a broker the leader of all partitions.
    void elect(int brokerId) {
        var records = new ArrayList<Message>();
        for (int i = 0; i < PARTITIONS; i++) {
            logs.get(i).leader = brokerId;
            logs.get(i).epoch++;
            records.add(registration(i));
        }
        publish(records);
    }

    private Log logOf(RemotePartitionId partition) {
        return logs.get(CatalogRecords.partitionOf(partition, PARTITIONS));
    }

    /// Elects a leader that lacks the last batches of the log that holds `partition`.
    void electUncleanly(RemotePartitionId partition, int lostBatches) {
        for (int i = 0; i < lostBatches; i++) {
            logOf(partition).batches.removeLast();
        }
        elect(logOf(partition).leader + 1);
    }

    /// Deletes the records below an offset of the log that holds `partition`.
    void expire(RemotePartitionId partition, long offset) {
        logOf(partition).startOffset = offset;
    }

    /// Appends records as another broker would.
    void append(RemoteSegment... segments) {
        for (RemoteSegment segment : segments) {
            append(segment.partition(), CatalogRecords.encode(segment));
        }
    }

    void append(RemotePartitionId partition, byte[] value) {
        Log log = logOf(partition);
        log.batches.add(new Batch(log.endOffset(), log.epoch, -1, -1, -1, List.of(value)));
        wake();
    }

    /// Returns the values of the log that holds `partition`.
    List<byte[]> values(RemotePartitionId partition) {
        return logOf(partition).batches.stream().flatMap(batch -> batch.values().stream()).toList();
    }

    private void wake() {
        List<Runnable> woken = List.copyOf(parked);
        parked.clear();
        woken.forEach(Runnable::run);
    }

    Brokers brokers(TaskQueue queue) {
        return new Brokers() {
            @Override
            public void open(Runnable onReady) {
                queue.tryExecute(onReady);
            }

            @Override
            public <Q extends Message, R extends Message> void send(
                    Lane lane,
                    int brokerId,
                    Api<Q, R> api,
                    Q request,
                    Consumer<R> onResponse,
                    Consumer<String> onFailure) {
                requests++;
                Fault fault = faults.apply(api.key());
                if (fault != Fault.NONE) {
                    var _ = queue.schedule(10, () -> onFailure.accept("timed out"));
                }
                if (fault != Fault.REQUEST_LOST) {
                    var _ =
                            timers.schedule(
                                    fault == Fault.LATE ? 3_000 : 1,
                                    () ->
                                            handle(
                                                    brokerId,
                                                    request,
                                                    response -> {
                                                        @SuppressWarnings("unchecked")
                                                        R typed = (R) response;
                                                        if (fault == Fault.NONE) {
                                                            var _ =
                                                                    queue.schedule(
                                                                            1,
                                                                            () ->
                                                                                    onResponse
                                                                                            .accept(
                                                                                                    typed));
                                                        }
                                                    }));
                }
            }

            @Override
            public void createTopics(
                    CreateTopicsRequest request, Consumer<CreateTopicsResponse> onResponse) {
                if (creationError == ErrorCode.NONE && topicId.isZero()) {
                    created = request.topics().getFirst();
                    create();
                }
                var result =
                        new CreateTopicsResponse.CreatableTopicResult()
                                .errorCode(creationError.code())
                                .errorMessage(null);
                queue.tryExecute(() ->
                        onResponse.accept(new CreateTopicsResponse().topics(List.of(result))));
            }

            @Override
            public void close() {}
        };
    }

    private void handle(int brokerId, Message request, Consumer<Message> respond) {
        switch (request) {
            case InitProducerIdRequest _ ->
                    respond.accept(new InitProducerIdResponse().producerId(++nextId));
            case ProduceRequest produce -> respond.accept(produce(brokerId, produce));
            case ListOffsetsRequest list -> respond.accept(listOffset(brokerId, list));
            case FetchRequest fetch -> fetch(brokerId, fetch, respond);
            default -> throw new AssertionError(request);
        }
    }

    private ErrorCode check(int brokerId, Uuid id, int partition, ErrorCode injected) {
        if (topicId.isZero() || !id.equals(topicId)) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        return logs.get(partition).leader == brokerId ? injected : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    private ProduceResponse produce(int brokerId, ProduceRequest request) {
        var topic = request.topicData().getFirst();
        var data = topic.partitionData().getFirst();
        ErrorCode error = check(brokerId, topic.topicId(), data.index(), writeError);
        if (error == ErrorCode.NONE) {
            error =
                    append(
                            logs.get(data.index()),
                            ((BufferedRecords) Objects.requireNonNull(data.records())).buffer());
        }
        var result = new ProduceResponse.PartitionProduceResponse().errorCode(error.code());
        return new ProduceResponse()
                .responses(
                        List.of(
                                new ProduceResponse.TopicProduceResponse()
                                        .partitionResponses(List.of(result))));
    }

    private ErrorCode append(Log log, ByteBuf records) {
        var view = new RecordBatchView().wrap(records, 0);
        List<Batch> earlier =
                log.batches.stream()
                        .filter(batch -> batch.producerId() == view.producerId())
                        .toList();
        if (!earlier.isEmpty()) {
            Batch last = earlier.getLast();
            if (view.producerEpoch() < last.producerEpoch()) {
                return ErrorCode.INVALID_PRODUCER_EPOCH;
            }
            boolean isSameEpoch = view.producerEpoch() == last.producerEpoch();
            if (isSameEpoch && view.baseSequence() == last.sequence()) {
                return ErrorCode.NONE;
            }
            if (view.baseSequence() != (isSameEpoch ? last.sequence() + last.values().size() : 0)) {
                return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
            }
        }
        var values = new ArrayList<byte[]>();
        try (var cursor = new RecordCursor(Integer.MAX_VALUE).open(view)) {
            while (cursor.next()) {
                values.add(ByteBufUtil.getBytes(cursor.value()));
            }
        }
        log.batches.add(
                new Batch(
                        log.endOffset(),
                        log.epoch,
                        view.producerId(),
                        view.producerEpoch(),
                        view.baseSequence(),
                        values));
        wake();
        return ErrorCode.NONE;
    }

    private ListOffsetsResponse listOffset(int brokerId, ListOffsetsRequest request) {
        var wanted = request.topics().getFirst().partitions().getFirst();
        Log log = logs.get(wanted.partitionIndex());
        var result =
                new ListOffsetsResponse.ListOffsetsPartitionResponse()
                        .errorCode(
                                check(brokerId, topicId, wanted.partitionIndex(), readError).code())
                        .offset(wanted.timestamp() == -1 ? log.endOffset() : log.startOffset);
        return new ListOffsetsResponse()
                .topics(
                        List.of(
                                new ListOffsetsResponse.ListOffsetsTopicResponse()
                                        .partitions(List.of(result))));
    }

    private void fetch(int brokerId, FetchRequest request, Consumer<Message> respond) {
        var topic = request.topics().getFirst();
        Supplier<List<FetchResponse.PartitionData>> read =
                () ->
                        topic.partitions().stream()
                                .map(wanted -> read(brokerId, topic.topicId(), wanted))
                                .toList();
        Consumer<List<FetchResponse.PartitionData>> send =
                partitions ->
                        respond.accept(
                                new FetchResponse()
                                        .responses(
                                                List.of(
                                                        new FetchResponse.FetchableTopicResponse()
                                                                .partitions(partitions))));
        List<FetchResponse.PartitionData> now = read.get();
        if (request.maxWaitMs() == 0
                || now.stream()
                        .anyMatch(each ->
                                each.errorCode() != 0
                                        || each.divergingEpoch().endOffset() >= 0
                                        || each.records() != null)) {
            send.accept(now);
            return;
        }
        Runnable finish = () -> send.accept(read.get());
        parked.add(finish);
        var _ =
                timers.schedule(
                        request.maxWaitMs(),
                        () -> {
                            if (parked.remove(finish)) {
                                finish.run();
                            }
                        });
    }

    /// Returns at most ten batches, so that a replay takes several fetches.
    private FetchResponse.PartitionData read(
            int brokerId, Uuid id, FetchRequest.FetchPartition wanted) {
        var data =
                new FetchResponse.PartitionData().partitionIndex(wanted.partition()).records(null);
        ErrorCode error = check(brokerId, id, wanted.partition(), readError);
        if (error != ErrorCode.NONE) {
            return data.errorCode(error.code());
        }
        Log log = logs.get(wanted.partition());
        long epochEnd =
                log.batches.stream()
                        .filter(batch -> batch.epoch() <= wanted.lastFetchedEpoch())
                        .mapToLong(Batch::nextOffset)
                        .max()
                        .orElse(0);
        if (wanted.lastFetchedEpoch() >= 0 && epochEnd < wanted.fetchOffset()) {
            data.divergingEpoch().epoch(wanted.lastFetchedEpoch()).endOffset(epochEnd);
            return data;
        }
        if (wanted.fetchOffset() < log.startOffset || wanted.fetchOffset() > log.endOffset()) {
            return data.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        }
        ByteBuf records = Unpooled.buffer();
        log.batches.stream()
                .filter(batch -> batch.nextOffset() > wanted.fetchOffset())
                .limit(10)
                .forEach(batch -> {
                    try (var builder = new RecordBatchBuilder(records, Codec.NONE)) {
                        builder.baseOffset(batch.offset()).leaderEpoch(batch.epoch());
                        batch.values().forEach(value -> builder.append(0, null, value));
                        builder.finish();
                    }
                    fetchedRecords += batch.values().size();
                });
        return records.isReadable() ? data.records(new BufferedRecords(records)) : data;
    }
}

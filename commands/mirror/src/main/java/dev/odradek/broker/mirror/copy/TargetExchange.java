package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersRequest.TopicRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import java.util.List;

/// An [Exchange] with a leader of the target, other than a fetch.
final class TargetExchange extends Exchange {
    /// The timeout of writes and deletions on the target. It bounds how long a partition with a
    /// slow follower delays the other partitions of its request.
    private static final int COMMIT_TIMEOUT_MS = 3_000;

    TargetExchange(CopyConnection connection, List<PartitionCopy> partitions, Listener listener) {
        super(connection, partitions, listener);
    }

    @Override
    void sendRequest() {
        switch (call) {
            case PROBE, WRITE -> produce();
            case TRIM -> deleteRecords();
            case LIST_TRANSACTIONS -> describeProducers();
            default -> throw new BrokenInvariantException(call + " is not for the target");
        }
    }

    private void produce() {
        var topics =
                byTopic(
                        partitions,
                        this::copyWrite,
                        (first, all) ->
                                new TopicProduceData()
                                        .name(first.id().topic())
                                        .topicId(first.route(call).topicId())
                                        .partitionData(all));
        var request =
                new ProduceRequest()
                        .acks(CopyWrite.ACKS)
                        .timeoutMs(COMMIT_TIMEOUT_MS)
                        .topicData(topics);
        send(Apis.PRODUCE, request, this::onProduced);
    }

    private PartitionProduceData copyWrite(PartitionCopy copy) {
        var data = new PartitionProduceData().index(copy.id().partition());
        return call == CopyCall.PROBE
                ? data.records(BufferedRecords.EMPTY)
                : data.records(new BufferedRecords(copy.nextWrite().bytes()))
                        .unknownTaggedFields(copy.position().fields());
    }

    private int onProduced(ProduceResponse response) {
        for (var topic : response.responses()) {
            for (var result : topic.partitionResponses()) {
                Pending asked = take(name(topic.name(), topic.topicId()), result.index());
                if (asked != null) {
                    onCopyWrite(asked.copy(), result);
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void onCopyWrite(PartitionCopy copy, ProduceResponse.PartitionProduceResponse result) {
        ErrorCode error = ErrorCode.of(result.errorCode());
        CopyWrite position = CopyWrite.find(result.unknownTaggedFields());
        if (error == CopyWrite.WRONG_POSITION) {
            copy.retry(null);
        } else if (error == CopyWrite.PARTIAL) {
            copy.onPartlyWritten();
        } else if (error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
            fail(copy, "the user of the target needs the permission ALTER on the cluster");
        } else if (error == ErrorCode.INVALID_REQUIRED_ACKS) {
            fail(
                    copy,
                    "it runs Apache Kafka or a release without mirrors. Move the leadership to a current Odradek broker");
        } else if (error != ErrorCode.NONE || position == null) {
            fail(copy, describe(error, result.errorMessage()));
        } else if (call == CopyCall.PROBE) {
            copy.onProbed(position);
        } else {
            recordBytes += copy.nextWrite().bytes().readableBytes();
            copy.onWritten();
        }
    }

    private void deleteRecords() {
        var topics =
                byTopic(
                        partitions,
                        copy ->
                                new DeleteRecordsPartition()
                                        .partitionIndex(copy.id().partition())
                                        .offset(copy.offset(call)),
                        (first, all) ->
                                new DeleteRecordsTopic().name(first.id().topic()).partitions(all));
        var request = new DeleteRecordsRequest().timeoutMs(COMMIT_TIMEOUT_MS).topics(topics);
        send(Apis.DELETE_RECORDS, request, this::onDeleted);
    }

    private int onDeleted(DeleteRecordsResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.name(), result.partitionIndex());
                if (asked != null && succeeded(asked, result.errorCode())) {
                    asked.copy().onTrimmed(asked.offset());
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void describeProducers() {
        var topics =
                byTopic(
                        partitions,
                        copy -> copy.id().partition(),
                        (first, all) ->
                                new TopicRequest().name(first.id().topic()).partitionIndexes(all));
        var request = new DescribeProducersRequest().topics(topics);
        send(Apis.DESCRIBE_PRODUCERS, request, this::onProducers);
    }

    private int onProducers(DescribeProducersResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.name(), result.partitionIndex());
                if (asked != null && succeeded(asked, result.errorCode())) {
                    asked.copy().onProducers(result.activeProducers());
                }
            }
        }
        return response.throttleTimeMs();
    }
}

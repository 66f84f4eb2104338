package dev.odradek.wire;

import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Reads AddPartitionsToTxn requests and builds their responses. They have two layouts: one
/// transaction from a client, or a list of transactions from a broker (KIP-890).
public final class AddPartitionsToTxnMessages {
    /// The first version that brokers send. Clients send only lower versions.
    public static final int FROM_BROKERS_SINCE = 4;

    private AddPartitionsToTxnMessages() {}

    /// Returns the transactional ID of a request that has a single transaction.
    public static String transactionalId(AddPartitionsToTxnRequest request) {
        return request.transactions().isEmpty()
                ? request.v3AndBelowTransactionalId()
                : request.transactions().getFirst().transactionalId();
    }

    /// Returns all partitions of the topics, in request order.
    public static List<TopicPartition> partitions(List<AddPartitionsToTxnTopic> topics) {
        var partitions = new ArrayList<TopicPartition>();
        for (AddPartitionsToTxnTopic topic : topics) {
            topic.partitions()
                    .forEach(index -> partitions.add(new TopicPartition(topic.name(), index)));
        }
        return partitions;
    }

    /// Builds a response with an error code for each partition of the request.
    public static AddPartitionsToTxnResponse response(
            AddPartitionsToTxnRequest request,
            int apiVersion,
            Function<TopicPartition, ErrorCode> errors) {
        if (apiVersion < FROM_BROKERS_SINCE) {
            return new AddPartitionsToTxnResponse()
                    .resultsByTopicV3AndBelow(results(request.v3AndBelowTopics(), errors));
        }
        var response = new AddPartitionsToTxnResponse();
        for (AddPartitionsToTxnTransaction transaction : request.transactions()) {
            response.resultsByTransaction()
                    .add(
                            new AddPartitionsToTxnResult()
                                    .transactionalId(transaction.transactionalId())
                                    .topicResults(results(transaction.topics(), errors)));
        }
        return response;
    }

    private static List<AddPartitionsToTxnTopicResult> results(
            List<AddPartitionsToTxnTopic> topics, Function<TopicPartition, ErrorCode> errors) {
        var results = new ArrayList<AddPartitionsToTxnTopicResult>();
        for (AddPartitionsToTxnTopic topic : topics) {
            var result = new AddPartitionsToTxnTopicResult().name(topic.name());
            for (int index : topic.partitions()) {
                ErrorCode error = errors.apply(new TopicPartition(topic.name(), index));
                result.resultsByPartition()
                        .add(
                                new AddPartitionsToTxnPartitionResult()
                                        .partitionIndex(index)
                                        .partitionErrorCode(error.code()));
            }
            results.add(result);
        }
        return results;
    }
}

package dev.odradek.broker.request.log;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersRequest.TopicRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeProducersResponse.PartitionResponse;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.message.DescribeProducersResponse.TopicResponse;
import java.util.Optional;

/// Handles DescribeProducers, which reports the active producers of partitions (KIP-664).
public final class DescribeProducersHandler
        implements RequestHandler<DescribeProducersRequest, DescribeProducersResponse> {
    private final PartitionLookup lookup;

    public DescribeProducersHandler(PartitionLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public Api<DescribeProducersRequest, DescribeProducersResponse> api() {
        return Apis.DESCRIBE_PRODUCERS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeProducersRequest request,
            Responder<DescribeProducersResponse> reply) {
        var batch = new DirectoryJobs();
        var response = new DescribeProducersResponse();
        for (TopicRequest topic : request.topics()) {
            var result = new TopicResponse().name(topic.name());
            response.topics().add(result);
            for (int index : topic.partitionIndexes()) {
                result.partitions().add(describe(topic.name(), index, batch));
            }
        }
        batch.start(bug -> {
            if (bug == null) {
                reply.send(response);
            } else {
                WorkerResponses.fail(this, context, request, reply, bug);
            }
        });
    }

    /// Describes the producers of one partition. Followers respond too, so that tools can compare
    /// the producer state of replicas.
    private PartitionResponse describe(String topic, int index, DirectoryJobs batch) {
        var result = new PartitionResponse().partitionIndex(index);
        Optional<String> violation = TopicNames.validationError(topic);
        if (violation.isPresent()) {
            return result.errorCode(ErrorCode.INVALID_TOPIC_EXCEPTION.code())
                    .errorMessage(violation.get());
        }
        return switch (lookup.find(Uuid.ZERO, topic, index, false)) {
            case PartitionLookup.NotHosted(ErrorCode error) -> result.errorCode(error.code());
            case PartitionLookup.Found(var partition) -> {
                batch.add(partition, () -> addProducers(partition, result));
                yield result;
            }
        };
    }

    private static void addProducers(Partition partition, PartitionResponse result) {
        for (ActiveProducer producer : partition.log().activeProducers()) {
            result.activeProducers()
                    .add(
                            new ProducerState()
                                    .producerId(producer.producerId())
                                    .producerEpoch(producer.epoch())
                                    .lastSequence(producer.lastSequence())
                                    .lastTimestamp(producer.lastTimestampMs())
                                    .coordinatorEpoch(producer.coordinatorEpoch())
                                    .currentTxnStartOffset(producer.transactionFirstOffset()));
        }
    }
}

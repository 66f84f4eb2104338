package dev.odradek.broker.request.log;

import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.WorkerAnswer;
import dev.odradek.broker.partition.DirectoryPools;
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
    private final DirectoryPools workers;

    public DescribeProducersHandler(PartitionLookup lookup, DirectoryPools workers) {
        this.lookup = lookup;
        this.workers = workers;
    }

    @Override
    public Api<DescribeProducersRequest, DescribeProducersResponse> api() {
        return Apis.DESCRIBE_PRODUCERS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeProducersRequest request,
            Reply<DescribeProducersResponse> reply) {
        DirectoryPools.Batch batch = workers.batch();
        var response = new DescribeProducersResponse();
        for (TopicRequest topic : request.topics()) {
            var answer = new TopicResponse().name(topic.name());
            response.topics().add(answer);
            for (int index : topic.partitionIndexes()) {
                answer.partitions().add(describe(topic.name(), index, batch));
            }
        }
        batch.start(bug -> {
            if (bug == null) {
                reply.send(response);
            } else {
                WorkerAnswer.fail(this, context, request, reply, bug);
            }
        });
    }

    /// Followers respond too, so that tools can compare the producer state of replicas.
    private PartitionResponse describe(String topic, int index, DirectoryPools.Batch batch) {
        var answer = new PartitionResponse().partitionIndex(index);
        Optional<String> fault = TopicNames.fault(topic);
        if (fault.isPresent()) {
            return answer.errorCode(ErrorCode.INVALID_TOPIC_EXCEPTION.code())
                    .errorMessage(fault.get());
        }
        return switch (lookup.find(Uuid.ZERO, topic, index, false)) {
            case PartitionLookup.NotHere(ErrorCode error) -> answer.errorCode(error.code());
            case PartitionLookup.Found(var partition) -> {
                batch.add(partition, () -> addProducers(partition, answer));
                yield answer;
            }
        };
    }

    private static void addProducers(Partition partition, PartitionResponse answer) {
        for (ActiveProducer producer : partition.log().activeProducers()) {
            answer.activeProducers()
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

package dev.odradek.broker.simulation.sequence;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// A transactional producer, with the protocol of KIP-890 or the one before it.
final class TransactionRequests implements RequestFamily {
    private static final String ID = "transactional";
    private static final String GROUP = "processor";
    private static final int RUN_MAX = 3;

    // The last versions of the older protocol.
    private static final int ADD_PARTITIONS_VERSION = 3;
    private static final int OLD_PRODUCE_VERSION = 11;
    private static final int OLD_VERSION = 4;

    private final SplittableRandom random;
    private final boolean isOld;
    private final long producerId;
    private final int[] sequences = new int[RecordRequests.PARTITIONS];
    private short epoch;
    private boolean isOpen;

    TransactionRequests(SequenceCluster cluster, SplittableRandom random) {
        this.random = random;
        this.isOld = random.nextBoolean();
        this.producerId = cluster.call(init()).producerId();
    }

    @Override
    public void draw(Steps steps) {
        List<Step<?, ?>> reads = inspections();
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> write(steps, random.nextInt(RecordRequests.PARTITIONS));
            case 3 -> commitOffset(steps);
            case 4, 5, 6 -> {
                if (isOpen) {
                    end(steps);
                } else {
                    steps.add(init());
                    bumpEpoch();
                }
            }
            default -> {}
        }
        if (random.nextBoolean()) {
            steps.add(reads.get(random.nextInt(reads.size())));
        }
    }

    private static Step<?, InitProducerIdResponse> init() {
        return Step.of(
                Apis.INIT_PRODUCER_ID,
                new InitProducerIdRequest()
                        .transactionalId(ID)
                        .transactionTimeoutMs(SequenceCluster.NEVER_MS));
    }

    private void bumpEpoch() {
        epoch++;
        Arrays.fill(sequences, 0);
    }

    /// The first write waits for the coordinator. No later one may overtake it, whether it is
    /// transactional or not.
    private void write(Steps steps, int index) {
        var partition = new TopicPartition(RecordRequests.TOPIC, index);
        if (isOld) {
            steps.add(add(partition));
        }
        for (int left = random.nextInt(RUN_MAX); left >= 0; left--) {
            var batch = new ClientBatch(ID, producerId, epoch, sequences[index]++, steps.size(), 1);
            steps.add(
                    Step.of(
                            Apis.PRODUCE,
                            isOld ? OLD_PRODUCE_VERSION : RecordRequests.PRODUCE_VERSION,
                            RecordRequests.request(partition, batch)));
            if (random.nextInt(3) == 0) {
                steps.add(RecordRequests.write(partition, steps.size(), -1));
            }
        }
        isOpen = true;
    }

    private Step<?, ?> add(TopicPartition partition) {
        var topic =
                new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic()
                        .name(partition.topic())
                        .partitions(List.of(partition.partition()));
        return Step.of(
                Apis.ADD_PARTITIONS_TO_TXN,
                ADD_PARTITIONS_VERSION,
                new AddPartitionsToTxnRequest()
                        .v3AndBelowTransactionalId(ID)
                        .v3AndBelowProducerId(producerId)
                        .v3AndBelowProducerEpoch(epoch)
                        .v3AndBelowTopics(List.of(topic)));
    }

    private void commitOffset(Steps steps) {
        if (isOld) {
            steps.add(
                    Step.of(
                            Apis.ADD_OFFSETS_TO_TXN,
                            new AddOffsetsToTxnRequest()
                                    .transactionalId(ID)
                                    .producerId(producerId)
                                    .producerEpoch(epoch)
                                    .groupId(GROUP)));
        }
        var topic =
                new TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic().name(RecordRequests.TOPIC);
        topic.partitions()
                .add(
                        new TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition()
                                .committedOffset(random.nextInt(100)));
        steps.add(
                Step.of(
                        Apis.TXN_OFFSET_COMMIT,
                        version(),
                        new TxnOffsetCommitRequest()
                                .transactionalId(ID)
                                .producerId(producerId)
                                .producerEpoch(epoch)
                                .groupId(GROUP)
                                .topics(List.of(topic))));
        isOpen = true;
    }

    private void end(Steps steps) {
        steps.add(
                Step.of(
                        Apis.END_TXN,
                        version(),
                        new EndTxnRequest()
                                .transactionalId(ID)
                                .producerId(producerId)
                                .producerEpoch(epoch)
                                .committed(random.nextBoolean())),
                Steps.LateEffect.MARKERS);
        isOpen = false;
        if (!isOld) {
            bumpEpoch();
        }
    }

    /// Returns the version of TxnOffsetCommit and EndTxn.
    private int version() {
        return isOld ? OLD_VERSION : OLD_VERSION + 1;
    }

    @Override
    public List<Step<?, ?>> inspections() {
        var topic =
                new DescribeProducersRequest.TopicRequest()
                        .name(RecordRequests.TOPIC)
                        .partitionIndexes(List.of(0, 1));
        return List.of(
                Step.of(
                        Apis.DESCRIBE_TRANSACTIONS,
                        new DescribeTransactionsRequest().transactionalIds(List.of(ID))),
                Step.of(Apis.LIST_TRANSACTIONS, new ListTransactionsRequest()),
                Step.of(
                        Apis.DESCRIBE_PRODUCERS,
                        new DescribeProducersRequest().topics(List.of(topic))),
                OffsetRequests.fetch(GROUP));
    }
}

package dev.odradek.broker.simulation.sequence;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ProduceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Writes, reads and deletes records.
final class RecordRequests implements RequestFamily {
    /// The topic that always exists, with [#PARTITIONS] partitions.
    static final String TOPIC = "records";

    static final int PARTITIONS = 2;

    // The last versions that address topics by name. The ID of a recreated topic is not known yet.
    static final int PRODUCE_VERSION = 12;
    private static final int FETCH_VERSION = 12;
    private static final String IDLE_TOPIC = "idle";
    private static final int PAUSE_MS = 2 * SequenceCluster.WAITING_MS;
    private static final int RUN_MAX = 9;
    private static final int BYTES_MAX = 1 << 20;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    private final SequenceCluster cluster;
    private final SplittableRandom random;
    private final long producerId;
    private final int[] sequences = new int[PARTITIONS];
    private long nextValue;

    RecordRequests(SequenceCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        cluster.createTopic(TOPIC, PARTITIONS);
        cluster.createTopic(IDLE_TOPIC, 1);
        producerId =
                cluster.call(
                                Step.of(
                                        Apis.INIT_PRODUCER_ID,
                                        new InitProducerIdRequest().transactionalId(null)))
                        .producerId();
    }

    /// Returns a fetch that waits in vain.
    static Step<?, ?> pause() {
        return fetch(new TopicPartition(IDLE_TOPIC, 0), 0, 1, 0);
    }

    /// Returns a batch of one record, without a producer ID.
    static Step<?, ?> write(TopicPartition partition, long value, int acks) {
        return produce(partition, new ClientBatch(null, -1, (short) -1, -1, value, 1), acks);
    }

    private static Step<?, ?> produce(TopicPartition partition, ClientBatch batch, int acks) {
        return Step.of(Apis.PRODUCE, PRODUCE_VERSION, request(partition, batch).acks((short) acks));
    }

    static ProduceRequest request(TopicPartition partition, ClientBatch batch) {
        return batch.request(partition, Uuid.ZERO, SimClock.WALL_START_MS);
    }

    @Override
    public void draw(Steps steps) {
        TopicPartition partition = anyPartition();
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> {
                for (int left = random.nextInt(RUN_MAX); left >= 0; left--) {
                    drawWrite(steps);
                }
            }
            case 3, 4 -> {
                // More than the partition has, so the fetch waits, or any amount.
                int minBytes = random.nextBoolean() ? BYTES_MAX : 1;
                Step<?, ?> write = write(partition, nextValue++, -1);
                steps.add(
                        fetch(partition, random.nextInt(2), minBytes, random.nextInt(2))
                                .whileWaiting(() -> cluster.send(write)));
                if (random.nextBoolean()) {
                    steps.add(listOffsets(partition, LATEST, random.nextInt(2)));
                }
            }
            case 5, 6 ->
                    steps.add(
                            listOffsets(
                                    partition,
                                    random.nextBoolean() ? LATEST : EARLIEST,
                                    random.nextInt(2)));
            default -> steps.add(deleteRecords(partition, random.nextInt(-1, 3)));
        }
    }

    private TopicPartition anyPartition() {
        return new TopicPartition(
                random.nextInt(4) == 0 ? AdminRequests.anyTopic(random) : TOPIC,
                random.nextInt(PARTITIONS));
    }

    private void drawWrite(Steps steps) {
        TopicPartition partition = anyPartition();
        boolean exists = partition.topic().equals(TOPIC);
        if (exists && random.nextBoolean()) {
            steps.add(produce(partition, idempotentBatch(partition.partition()), -1));
            return;
        }
        // An error with acks=0 would close the connection.
        int acks = exists ? random.nextInt(-1, 2) : random.nextBoolean() ? -1 : 1;
        if (acks == -1) {
            steps.add(write(partition, nextValue++, acks));
        } else {
            steps.add(write(partition, nextValue++, acks), Steps.LateEffect.HIGH_WATERMARK);
        }
    }

    /// Returns the next batch, or sometimes a duplicate or one that leaves a gap.
    private ClientBatch idempotentBatch(int partition) {
        int next = sequences[partition];
        int sequence =
                next > 0 && random.nextInt(4) == 0
                        ? next + (random.nextBoolean() ? -1 : 1)
                        : sequences[partition]++;
        return new ClientBatch(null, producerId, (short) 0, sequence, nextValue++, 1);
    }

    private static Step<?, ?> fetch(
            TopicPartition partition, long offset, int minBytes, int isolationLevel) {
        var topic = new FetchRequest.FetchTopic().topic(partition.topic());
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .partition(partition.partition())
                                .fetchOffset(offset)
                                .partitionMaxBytes(BYTES_MAX));
        return Step.of(
                Apis.FETCH,
                FETCH_VERSION,
                new FetchRequest()
                        .isolationLevel((byte) isolationLevel)
                        .minBytes(minBytes)
                        .maxWaitMs(PAUSE_MS)
                        .topics(List.of(topic)));
    }

    private static Step<?, ListOffsetsResponse> listOffsets(
            TopicPartition partition, long timestamp, int isolationLevel) {
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name(partition.topic());
        topic.partitions()
                .add(
                        new ListOffsetsRequest.ListOffsetsPartition()
                                .partitionIndex(partition.partition())
                                .timestamp(timestamp));
        return Step.of(
                Apis.LIST_OFFSETS,
                new ListOffsetsRequest()
                        .replicaId(-1)
                        .isolationLevel((byte) isolationLevel)
                        .topics(List.of(topic)));
    }

    private static Step<?, ?> deleteRecords(TopicPartition partition, long offset) {
        var topic = new DeleteRecordsRequest.DeleteRecordsTopic().name(partition.topic());
        topic.partitions()
                .add(
                        new DeleteRecordsRequest.DeleteRecordsPartition()
                                .partitionIndex(partition.partition())
                                .offset(offset));
        return Step.of(
                Apis.DELETE_RECORDS,
                new DeleteRecordsRequest()
                        .timeoutMs(SequenceCluster.NEVER_MS)
                        .topics(List.of(topic)));
    }

    @Override
    public List<Step<?, ?>> inspections() {
        List<Step<?, ?>> reads = new ArrayList<>();
        for (String topic :
                Stream.concat(Stream.of(TOPIC), AdminRequests.TOPICS.stream()).toList()) {
            for (int index = 0; index < PARTITIONS; index++) {
                var partition = new TopicPartition(topic, index);
                long start =
                        cluster.call(listOffsets(partition, EARLIEST, 0))
                                .topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .offset();
                reads.add(fetch(partition, start, 0, 0));
                reads.add(fetch(partition, start, 0, 1));
            }
        }
        return reads;
    }
}

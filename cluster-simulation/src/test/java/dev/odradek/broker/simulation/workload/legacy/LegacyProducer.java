package dev.odradek.broker.simulation.workload.legacy;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.SplittableRandom;

/// Sends bursts of message sets with `acks=all`, each burst on a new connection, without retries.
/// [History] checks that the acknowledged records are kept.
public final class LegacyProducer {
    public static final NamedInvariant STORED_IN_ORDER =
            NamedInvariant.of("LegacyRecordsStoredInOrder");

    private static final int NUMBER = 1 << 20;
    private static final long GAP_MS_MAX = 1_000;
    private static final long CONNECTION_MS = 4_000;
    // More than a broker lets overlap without a producer ID. librdkafka has almost no limit.
    private static final int REQUESTS_MAX = 8;
    private static final int RECORDS_MAX = 4;
    private static final List<Compression> CODECS =
            List.of(Compression.NONE, Compression.GZIP, Compression.SNAPPY, Compression.LZ4);

    private final SimCluster cluster;
    private final Topics topics;
    private final ClusterClient client;
    private final SplittableRandom random;
    private final int lowestMagic;
    private long nextNumber;
    private int connections;
    private boolean isStopped;

    LegacyProducer(SimCluster cluster, Topics topics, int lowestMagic) {
        this.cluster = cluster;
        this.topics = topics;
        this.client = cluster.newClient();
        this.random = cluster.newRandom();
        this.lowestMagic = lowestMagic;
        topics.history.allowReordering(NUMBER);
    }

    void writeLater() {
        client.loop()
                .schedule(
                        random.nextLong(GAP_MS_MAX),
                        () -> {
                            if (!isStopped) {
                                write();
                                writeLater();
                            }
                        });
    }

    void end() {
        isStopped = true;
    }

    void checkIdle() {
        ViolationException.check(
                connections == 0, Timeline.PROGRESS, "the old producer is still connected");
    }

    private void write() {
        client.refresh();
        if (topics.partitions().isEmpty()) {
            return;
        }
        TopicPartition partition =
                topics.partitions().get(random.nextInt(topics.partitions().size()));
        if (client.leader(partition) instanceof ClusterClient.Leader leader) {
            var connection =
                    new RawConnection(
                            client, leader.address(), "old-producer", new Burst(partition)::send);
            connections++;
            client.loop()
                    .schedule(
                            CONNECTION_MS,
                            () -> {
                                connection.close();
                                connections--;
                            });
        }
    }

    private final class Burst {
        private final TopicPartition partition;
        private long lastOffset = -1;

        Burst(TopicPartition partition) {
            this.partition = partition;
        }

        void send(RawConnection connection) {
            for (int left = random.nextInt(REQUESTS_MAX); left >= 0; left--) {
                var batch =
                        new ClientBatch(
                                null,
                                -1,
                                (short) -1,
                                -1,
                                History.value(NUMBER, nextNumber),
                                1 + random.nextInt(RECORDS_MAX));
                nextNumber += batch.count();
                for (int i = 0; i < batch.count(); i++) {
                    topics.history.sending(partition, batch.firstValue() + i);
                }
                ProduceRequest request = batch.request(partition, client);
                // The lowest current version needs no conversion, and must not overtake one.
                var version = (short) random.nextInt(Apis.PRODUCE.lowestVersion() + 1);
                if (version < Apis.PRODUCE.lowestVersion()) {
                    request.topicData()
                            .getFirst()
                            .partitionData()
                            .getFirst()
                            .records(new BufferedRecords(messageSet(batch)));
                }
                connection.send(
                        Apis.PRODUCE, version, request, response -> onResponse(batch, response));
            }
        }

        private void onResponse(ClientBatch batch, ProduceResponse response) {
            var result = response.responses().getFirst().partitionResponses().getFirst();
            ErrorCode error = ErrorCode.of(result.errorCode());
            if (error != ErrorCode.NONE) {
                ViolationException.check(
                        error.retriable() && error != ErrorCode.CORRUPT_MESSAGE,
                        STORED_IN_ORDER,
                        "%s rejected valid messages with %s",
                        partition,
                        error);
                return;
            }
            ViolationException.check(
                    result.baseOffset() > lastOffset
                            || Exemption.PERMITTED_LOSS.appliesIf(
                                    cluster.durability.isLost(partition, lastOffset)),
                    STORED_IN_ORDER,
                    "%s stored a request at offset %d, and an earlier one up to offset %d",
                    partition,
                    result.baseOffset(),
                    lastOffset);
            for (int i = 0; i < batch.count(); i++) {
                lastOffset = result.baseOffset() + i;
                topics.history.acknowledged(partition, batch.firstValue() + i, lastOffset);
            }
            cluster.events.count(ClientEvent.LEGACY_RECORD_ACKNOWLEDGED, batch.count());
        }
    }

    private ByteBuf messageSet(ClientBatch batch) {
        int magic = random.nextInt(lowestMagic, BatchLayout.MAGIC);
        long timestampMs = client.timestampMs();
        ByteBuf set = Unpooled.buffer();
        for (int i = 0; i < batch.count(); i++) {
            set.writeBytes(
                    message(
                            magic,
                            Compression.NONE,
                            timestampMs,
                            Unpooled.copyLong(batch.firstValue() + i)));
        }
        Compression type = CODECS.get(random.nextInt(CODECS.size()));
        if (type == Compression.NONE) {
            return set;
        }
        ByteBuf compressed = Unpooled.buffer();
        Codec.of(type).compress(set, 0, set.writerIndex(), compressed);
        return message(magic, type, timestampMs, compressed);
    }

    private static ByteBuf message(int magic, Compression type, long timestampMs, ByteBuf value) {
        ByteBuf message =
                Unpooled.buffer()
                        .writeZero(BatchLayout.MAGIC_AT)
                        .writeByte(magic)
                        .writeByte(type.id());
        if (magic > 0) {
            message.writeLong(timestampMs);
        }
        message.writeInt(-1).writeInt(value.readableBytes()).writeBytes(value);
        message.setInt(BatchLayout.LENGTH_AT, message.writerIndex() - BatchLayout.PREFIX_BYTES);
        return message.setInt(
                BatchLayout.PREFIX_BYTES, new RecordBatchView().wrap(message, 0).computeCrc());
    }
}

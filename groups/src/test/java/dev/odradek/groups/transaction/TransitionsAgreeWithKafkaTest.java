package dev.odradek.groups.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.wire.TopicPartition;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applies random transitions to a transactional ID in both Odradek's and Kafka's
/// `TransactionMetadata`, and checks that the records are identical after each one.
class TransitionsAgreeWithKafkaTest {
    private static final int STEPS = 2_000;
    private static final TopicPartition PARTITION = new TopicPartition("t", 4);
    private static final org.apache.kafka.common.TopicPartition KAFKA_PARTITION =
            new org.apache.kafka.common.TopicPartition("t", 4);

    private final long seed = Long.getLong("seed", 20_261_220);
    private final Random random = new Random(seed);
    private long nowMs = 1_000_000;
    private long producerIds = 100;
    private TransactionMetadata ours = TransactionMetadata.unused(99);
    private final org.apache.kafka.coordinator.transaction.TransactionMetadata kafkaMetadata =
            new org.apache.kafka.coordinator.transaction.TransactionMetadata(
                    "x",
                    99,
                    -1,
                    -1,
                    (short) -1,
                    (short) -1,
                    1_000,
                    org.apache.kafka.coordinator.transaction.TransactionState.EMPTY,
                    Set.of(),
                    -1,
                    nowMs,
                    TransactionVersion.TV_0);

    private void step(TransactionVersion version) {
        nowMs += random.nextInt(1_000);
        boolean bumps = version.supportsEpochBump();
        TxnTransitMetadata theirs;
        switch (ours.state()) {
            case ONGOING -> {
                boolean commit = random.nextBoolean();
                long next = bumps && ours.isEpochExhausted() ? producerIds++ : -1;
                theirs =
                        kafkaMetadata.prepareAbortOrCommit(
                                commit
                                        ? org.apache.kafka.coordinator.transaction.TransactionState
                                                .PREPARE_COMMIT
                                        : org.apache.kafka.coordinator.transaction.TransactionState
                                                .PREPARE_ABORT,
                                version,
                                next,
                                nowMs,
                                false);
                ours = ours.prepared(commit, version.featureLevel(), next, nowMs);
            }
            case PREPARE_COMMIT, PREPARE_ABORT -> {
                theirs = kafkaMetadata.prepareComplete(nowMs);
                ours = ours.completed(nowMs);
            }
            default -> {
                boolean isNew = ours.producerEpoch() == -1;
                if (!isNew && random.nextInt(3) > 0) {
                    theirs =
                            kafkaMetadata.prepareAddPartitions(
                                    new HashSet<>(Set.of(KAFKA_PARTITION)), nowMs, version);
                    ours = ours.withPartitions(List.of(PARTITION), version.featureLevel(), nowMs);
                } else if (ours.isEpochExhausted()) {
                    long next = producerIds++;
                    theirs = kafkaMetadata.prepareProducerIdRotation(next, 2_000, nowMs, true);
                    ours = ours.rotated(next, ours.producerEpoch(), 2_000, nowMs);
                } else {
                    short before = ours.producerEpoch();
                    theirs =
                            kafkaMetadata.prepareIncrementProducerEpoch(
                                    3_000, Optional.of(before), nowMs);
                    ours = ours.initialized((short) (before + 1), before, 3_000, nowMs);
                }
            }
        }
        assertSame(theirs, version);
        kafkaMetadata.completeTransitionTo(theirs);
    }

    private void assertSame(TxnTransitMetadata theirs, TransactionVersion version) {
        EncodedRecord record =
                TransactionRecordCodec.INSTANCE.encode(ours.toRecord("x", version.featureLevel()));
        assertThat(record.key()).isEqualTo(TransactionLog.keyToBytes("x"));
        assertThat(record.value())
                .as("seed %d, %s", seed, theirs)
                .isEqualTo(valueWithLastEpoch(theirs, version));
        assertThat(ours.lastProducerEpoch()).isEqualTo(theirs.lastProducerEpoch());
    }

    /// Returns Kafka's value with the field `LastProducerEpoch`, which Kafka 4.4 does not write.
    private static byte[] valueWithLastEpoch(
            TxnTransitMetadata theirs, TransactionVersion version) {
        var bytes = ByteBuffer.wrap(TransactionLog.valueToBytes(theirs, version));
        short valueVersion = bytes.getShort();
        var value = new TransactionLogValue(new ByteBufferAccessor(bytes), valueVersion);
        if (valueVersion >= 1 && theirs.lastProducerEpoch() != -1) {
            byte[] epoch = ByteBuffer.allocate(2).putShort(theirs.lastProducerEpoch()).array();
            value.unknownTaggedFields().add(new RawTaggedField(4, epoch));
        }
        return MessageUtil.toVersionPrefixedBytes(valueVersion, value);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void recordsMatchKafka(int transactionVersion) {
        var version = TransactionVersion.fromFeatureLevel((short) transactionVersion);
        for (int i = 0; i < STEPS; i++) {
            if (i == STEPS / 2) {
                exhaustEpoch(version);
            }
            step(version);
        }
        assertThat(producerIds).isGreaterThan(100);
    }

    /// Bumps the producer epoch until it is exhausted.
    private void exhaustEpoch(TransactionVersion version) {
        while (ours.state() != TransactionState.EMPTY) {
            step(version);
        }
        while (!ours.isEpochExhausted()) {
            short before = ours.producerEpoch();
            kafkaMetadata.completeTransitionTo(
                    kafkaMetadata.prepareIncrementProducerEpoch(3_000, Optional.of(before), nowMs));
            ours = ours.initialized((short) (before + 1), before, 3_000, nowMs);
        }
    }

    @Test
    void skipsRecordWithUnknownValueVersion() {
        var key = Unpooled.wrappedBuffer(TransactionLog.keyToBytes("x"));
        var later = Unpooled.wrappedBuffer(ByteBuffer.allocate(2).putShort(0, (short) 2));

        assertThat(TransactionRecordCodec.INSTANCE.decode(key, later)).isNull();
    }
}

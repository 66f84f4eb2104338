package dev.odradek.wire.record;

import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.xerial.snappy.SnappyError;

/// Computes Apache Kafka's result for the records of one partition in a Produce request, by calling
/// Kafka's classes in the same order as its broker.
final class KafkaProduceOracle {
    private static final LogValidator.MetricsRecorder NO_METRICS =
            new LogValidator.MetricsRecorder() {
                @Override
                public void recordInvalidMagic() {}

                @Override
                public void recordInvalidOffset() {}

                @Override
                public void recordInvalidSequence() {}

                @Override
                public void recordInvalidChecksums() {}

                @Override
                public void recordNoKeyCompactedTopic() {}
            };

    private KafkaProduceOracle() {}

    /// Returns the error code. On success, the buffer is modified in place to hold the batch as
    /// Kafka's log would.
    static short errorCode(ByteBuffer bytes, ValidationRules rules) {
        try {
            append(MemoryRecords.readableRecords(bytes), rules);
            return Errors.NONE.code();
        } catch (RecordValidationException e) {
            return Errors.forException(e.invalidException()).code();
        } catch (Exception | SnappyError e) {
            return Errors.forException(e).code();
        }
    }

    private static void append(MemoryRecords records, ValidationRules rules) {
        ProduceRequest.validateRecords((short) 9, records);
        MutableRecordBatch batch = records.batches().iterator().next();
        if (batch.baseOffset() != 0) {
            throw new InvalidRecordException("base offset");
        }
        if (batch.sizeInBytes() > rules.batchBytesMax()) {
            throw new RecordTooLargeException("size");
        }
        if (!batch.isValid()) {
            throw new CorruptRecordException("crc");
        }
        Compression target =
                rules.targetCodec() == null
                        ? Compression.of(batch.compressionType()).build()
                        : KafkaBatches.kafka(rules.targetCodec());
        new LogValidator(
                        records,
                        new TopicPartition("t", 0),
                        Time.SYSTEM,
                        batch.compressionType(),
                        target,
                        rules.compacted(),
                        (byte) 2,
                        TimestampType.values()[rules.timestampType().ordinal() + 1],
                        rules.timestampBeforeMaxMs(),
                        rules.timestampAfterMaxMs(),
                        5,
                        AppendOrigin.CLIENT)
                .validateMessagesAndAssignOffsets(
                        PrimitiveRef.ofLong(0), NO_METRICS, BufferSupplier.NO_CACHING);
    }
}

package dev.odradek.wire.legacy;

import static dev.odradek.wire.ErrorCode.CORRUPT_MESSAGE;
import static dev.odradek.wire.ErrorCode.INVALID_RECORD;
import static dev.odradek.wire.ErrorCode.INVALID_TIMESTAMP;
import static dev.odradek.wire.ErrorCode.MESSAGE_TOO_LARGE;
import static dev.odradek.wire.ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
import static dev.odradek.wire.record.BatchLayout.NO_TIMESTAMP;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;
import static java.util.Objects.requireNonNull;

import dev.odradek.wire.compress.BoundedDecompressor;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.legacy.MessageOutline.Span;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.TimestampType;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Converts the message set that an old producer sent for one partition to one record batch, which
/// must then be validated like any other. No message is ever held in memory decompressed.
///
/// A set is either uncompressed messages of one magic, or a single compressed wrapper. The errors
/// are those of Kafka 3.9.1 (UnifiedLog, LogValidator), except that a specific error replaces
/// UNKNOWN_SERVER_ERROR and that the decompression limits of [ValidationRules] apply.
public final class UpConversion {
    private final ByteBuf messages;
    private final ValidationRules rules;
    private final RecordBatchView first;

    private UpConversion(ByteBuf messages, ValidationRules rules) {
        this.messages = messages;
        this.rules = rules;
        this.first = new RecordBatchView().wrap(messages, 0);
    }

    /// Converts a message set to one record batch.
    ///
    /// @param set its readable bytes are read, and its indexes are not moved
    /// @param target an empty buffer for the batch. It stays empty if the set has no complete
    ///   message. A batch of magic 2, which Kafka accepts in any request version, is copied to it
    /// @return the number of converted messages
    /// @throws RejectedMessagesException for any invalid input
    public static int convert(ByteBuf set, ValidationRules rules, ByteBuf target) {
        try {
            ByteBuf messages = completeMessages(set.slice(), rules);
            return messages.isReadable() ? new UpConversion(messages, rules).writeTo(target) : 0;
        } catch (MalformedBatchException e) {
            throw new RejectedMessagesException(CORRUPT_MESSAGE, e.toString());
        } catch (MalformedCompressionException e) {
            throw new RejectedMessagesException(INVALID_RECORD, e.toString());
        } catch (DecompressionLimitException e) {
            throw new RejectedMessagesException(MESSAGE_TOO_LARGE, e.toString());
        } catch (CodecUnavailableException e) {
            throw new RejectedMessagesException(UNSUPPORTED_COMPRESSION_TYPE, e.toString());
        } catch (IOException e) {
            throw new UncheckedIOException("failed to compress a converted batch", e);
        }
    }

    /// Checks the size and CRC of the outer messages, and drops a trailing partial one.
    private static ByteBuf completeMessages(ByteBuf set, ValidationRules rules) {
        var message = new RecordBatchView();
        int at = 0;
        while (set.writerIndex() - at >= PREFIX_BYTES) {
            int available = set.writerIndex() - at;
            int length = MessageOutline.checkLength(set.getInt(at + BatchLayout.LENGTH_AT));
            if (available > BatchLayout.MAGIC_AT
                    && set.getUnsignedByte(at + BatchLayout.MAGIC_AT) > BatchLayout.MAGIC) {
                throw new MalformedBatchException(at + BatchLayout.MAGIC_AT, "unknown magic");
            }
            if (length > available - PREFIX_BYTES) {
                break;
            }
            checkSize(message.wrap(set, at).sizeBytes(), rules);
            MessageOutline.checkCrc(message.isCrcValid());
            at = message.endAt();
        }
        return set.slice(0, at);
    }

    private int writeTo(ByteBuf target) throws IOException {
        if (first.isCompressed() || first.magic() == BatchLayout.MAGIC) {
            require(first.endAt() == messages.writerIndex(), "only one batch is allowed");
        }
        if (first.magic() == BatchLayout.MAGIC) {
            target.writeBytes(messages);
            return 0;
        }
        Span content = content();
        long lastOffset = 0;
        // Read the messages twice, because a record begins with its size: `ahead` verifies and
        // measures each message before its key and value are copied from `bodies`.
        try (MessageStream ahead = open(first.compression(), content);
                MessageStream bodies = open(first.compression(), content);
                var batch = new StreamedBatch(target, codec())) {
            while (MessageOutline.read(ahead, first.magic()) instanceof MessageOutline message) {
                require(
                        (message.attributes() & BatchLayout.COMPRESSION_MASK) == 0,
                        "a compressed message must be the only message");
                require(
                        !first.isCompressed() || message.length() <= rules.recordBytesMax(),
                        "a message is larger than max.decompressed.message.bytes");
                batch.append(timestampMs(message), message.key(), message.value(), bodies);
                checkSize(target.writerIndex(), rules);
                lastOffset = message.offset();
            }
            require(batch.recordCount() > 0, "the compressed message has no inner messages");
            // As in Kafka, a wrapper of magic 1 must not have a lower offset than its last inner
            // message, unless it is 0, as old versions of librdkafka leave it. Apart from this
            // check, the producer's offsets are ignored.
            if (first.isCompressed() && first.magic() == 1 && first.lastOffset() != 0) {
                require(first.lastOffset() >= lastOffset, "the wrapper's offset is too low");
            }
            checkSize(batch.finish(), rules);
            return batch.recordCount();
        }
    }

    /// Locates the messages that hold the records: the whole set, or the value of its wrapper.
    private Span content() throws IOException {
        var all = new Span(0, messages.writerIndex());
        if (!first.isCompressed()) {
            return all;
        }
        if (Compression.of(first.compressionId()) == null) {
            throw new RejectedMessagesException(
                    UNSUPPORTED_COMPRESSION_TYPE,
                    "unknown compression type " + first.compressionId());
        }
        require(first.compression() != Compression.ZSTD, "zstd requires magic 2");
        try (MessageStream outer = open(Compression.NONE, all)) {
            Span value = requireNonNull(MessageOutline.read(outer, first.magic())).value();
            require(value.sizeBytes() >= 0, "the compressed message has no value");
            return value;
        }
    }

    private MessageStream open(Compression type, Span span) {
        int at = (int) span.at();
        long limit = rules.decompressedBytesMax();
        return new MessageStream(
                first.magic() == 0
                        ? BoundedDecompressor.openMagic0(
                                type, messages, at, span.sizeBytes(), limit)
                        : BoundedDecompressor.open(type, messages, at, span.sizeBytes(), limit));
    }

    /// Chooses the codec of the converted batch: the topic's if it has one, except that a
    /// compressed set keeps its own codec until the append. Otherwise a small request could expand
    /// to `max.message.bytes` for all its partitions at once.
    private Codec codec() {
        Codec topic = rules.targetCodec();
        return topic != null
                        && (!first.isCompressed() || topic.compression() == first.compression())
                ? topic
                : Codec.of(first.compression());
    }

    /// Returns the timestamp for the record of a message, or rejects the message. A producer should
    /// not set the type LogAppendTime. Like Kafka, this method accepts that only if the message has
    /// a timestamp and the topic uses CreateTime.
    private long timestampMs(MessageOutline message) {
        int attributes = first.isCompressed() ? first.attributes() : message.attributes();
        boolean claimed = first.magic() == 1 && (attributes & BatchLayout.LOG_APPEND_TIME_BIT) != 0;
        long timestampMs =
                claimed && first.isCompressed() ? first.maxTimestamp() : message.timestampMs();
        boolean isCreateTime =
                timestampMs != NO_TIMESTAMP && rules.timestampType() == TimestampType.CREATE_TIME;
        if (timestampMs < NO_TIMESTAMP || (claimed && !isCreateTime)) {
            throw new RejectedMessagesException(
                    INVALID_TIMESTAMP, "a timestamp is negative or has the type LogAppendTime");
        }
        return timestampMs;
    }

    private static void checkSize(int sizeBytes, ValidationRules rules) {
        if (sizeBytes > rules.batchBytesMax()) {
            throw new RejectedMessagesException(
                    MESSAGE_TOO_LARGE,
                    "the messages exceed max.message.bytes=" + rules.batchBytesMax());
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new RejectedMessagesException(INVALID_RECORD, problem);
        }
    }
}

package dev.odradek.broker.registry.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.registry.rules.Level;
import dev.odradek.broker.registry.rules.Scopes;
import dev.odradek.broker.registry.state.RecordKey;
import dev.odradek.broker.registry.state.RecordKey.Type;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.StoredRecord;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The format of the batches that brokers write. They all have one producer ID, and end with a
/// *marker*: a `CONFIG` record, which every registry can read, with two headers. Compaction keeps
/// the last marker, and with it the sequence number and the highest ID.
public final class OwnBatches {
    /// Far above any ID that a controller allocates.
    public static final long PRODUCER_ID = 1L << 62;

    /// Tells the writer of a batch from another that has used the same sequence number.
    static final String NONCE = "odradek.nonce";

    static final String HIGHEST_ID = "odradek.highest.id";

    /// An upper bound for the size of a batch that has only its marker.
    static final int EMPTY_BYTES = 300;

    private static final int RECORD_OVERHEAD_BYTES = 24;
    private static final StoredRecord MARKER =
            StoredRecord.of(
                    RecordKey.of(Type.CONFIG, RegistryState.MARKER),
                    Map.of(Scopes.LEVEL, Level.NONE.name()));

    private OwnBatches() {}

    /// Returns an upper bound for the space that records take in a batch.
    static long sizeBytes(List<StoredRecord> records) {
        return records.stream()
                .mapToLong(each ->
                        (long) RECORD_OVERHEAD_BYTES
                                + ByteBufUtil.utf8Bytes(each.key())
                                + ByteBufUtil.utf8Bytes(requireNonNullElse(each.value(), "")))
                .sum();
    }

    static ByteBuf encode(
            List<StoredRecord> records, int sequence, long nonce, int highestId, long nowMs) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.producer(PRODUCER_ID, (short) 0, sequence);
            records.forEach(each -> builder.append(nowMs, bytes(each.key()), bytes(each.value())));
            var headers =
                    new EncodedHeaders()
                            .add(NONCE, Long.toString(nonce))
                            .add(HIGHEST_ID, Integer.toString(highestId));
            builder.append(
                    builder.nextOffset(),
                    nowMs,
                    bytes(MARKER.key()),
                    bytes(MARKER.value()),
                    headers);
            builder.finish();
        }
        return batch;
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}

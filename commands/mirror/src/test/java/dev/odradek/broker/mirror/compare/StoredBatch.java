package dev.odradek.broker.mirror.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// A batch of a [StoredLog], which a test may change in any way.
final class StoredBatch {
    enum Type {
        DATA,
        COMMIT,
        ABORT,
        /// A control batch that is not a transaction marker, as other vendors write.
        FOREIGN
    }

    record Entry(
            long offset,
            long timestampMs,
            @Nullable String key,
            @Nullable String value,
            @Nullable String header) {}

    final long first;
    final long last;
    final List<Entry> entries;
    Type type;

    /// -1 unless the batch is transactional.
    long producer;

    Compression compression = Compression.NONE;
    int magic = 2;
    boolean isLogAppendTime;

    /// Changes the encoded batch.
    Consumer<ByteBuf> damage = _ -> {};

    StoredBatch(long first, long last, Type type, long producer, List<Entry> entries) {
        this.first = first;
        this.last = last;
        this.type = type;
        this.producer = producer;
        this.entries = new ArrayList<>(entries);
    }

    /// Returns the batch as a copier writes it.
    StoredBatch copied() {
        if (type == Type.FOREIGN) {
            return new StoredBatch(last, last, Type.DATA, -1, List.of());
        }
        long shifted = producer < 0 ? producer : producer + (1L << 62);
        var copy = new StoredBatch(first, last, type, shifted, entries);
        copy.compression = compression;
        copy.isLogAppendTime = isLogAppendTime;
        return copy;
    }

    boolean isMarker() {
        return type == Type.COMMIT || type == Type.ABORT;
    }

    ByteBuf encode() {
        ByteBuf bytes = magic == 2 ? encodeCurrent() : encodeLegacy();
        damage.accept(bytes);
        return bytes;
    }

    private ByteBuf encodeCurrent() {
        ByteBuf out = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(out, Codec.of(compression))) {
            batch.baseOffset(first).transactional(producer >= 0);
            if (producer >= 0) {
                batch.producer(producer, (short) 0, isMarker() ? -1 : 0);
            }
            if (isLogAppendTime) {
                batch.logAppendTime(entries.getFirst().timestampMs);
            }
            switch (type) {
                case COMMIT, ABORT ->
                        ControlRecords.append(batch, 0, new EndTxnMarker(type == Type.COMMIT, 0));
                case FOREIGN -> batch.control(true).append(0, bytes("x"), bytes("y"));
                case DATA -> entries.forEach(entry -> append(batch, entry));
            }
            batch.lastOffset(last).finish();
        }
        return out;
    }

    private static void append(RecordBatchBuilder batch, Entry entry) {
        EncodedHeaders headers =
                entry.header == null
                        ? EncodedHeaders.NONE
                        : new EncodedHeaders().add("trace", entry.header);
        batch.append(
                entry.offset, entry.timestampMs, bytes(entry.key), bytes(entry.value), headers);
    }

    private ByteBuf encodeLegacy() {
        boolean isRelative = magic == 1 && compression != Compression.NONE;
        ByteBuf messages = Unpooled.buffer();
        for (Entry each : entries) {
            long offset = isRelative ? each.offset - first : each.offset;
            writeMessage(messages, offset, 0, each, bytes(each.key), bytes(each.value));
        }
        if (compression == Compression.NONE) {
            return messages;
        }
        ByteBuf compressed = Unpooled.buffer();
        Codec.of(compression).compress(messages, 0, messages.writerIndex(), compressed);
        ByteBuf wrapper = Unpooled.buffer();
        Entry latest = entries.getLast();
        byte[] value = ByteBufUtil.getBytes(compressed);
        writeMessage(wrapper, latest.offset, compression.ordinal(), latest, null, value);
        return wrapper;
    }

    private void writeMessage(
            ByteBuf out,
            long offset,
            int attributes,
            Entry entry,
            byte @Nullable [] key,
            byte @Nullable [] value) {
        ByteBuf body = Unpooled.buffer().writeByte(magic).writeByte(attributes);
        if (magic == 1) {
            body.writeLong(entry.timestampMs);
        }
        writeBlob(body, key);
        writeBlob(body, value);
        var crc = new CRC32();
        crc.update(body.nioBuffer());
        out.writeLong(offset).writeInt(Integer.BYTES + body.readableBytes());
        out.writeInt((int) crc.getValue()).writeBytes(body);
    }

    private static void writeBlob(ByteBuf out, byte @Nullable [] blob) {
        if (blob == null) {
            out.writeInt(-1);
        } else {
            out.writeInt(blob.length).writeBytes(blob);
        }
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}

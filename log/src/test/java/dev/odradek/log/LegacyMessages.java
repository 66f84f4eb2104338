package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.timestampOf;

import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;

/// Builds entries of message format v1, as old log directories contain them. Each record has the
/// [SimulatedLog#timestampOf] its offset.
final class LegacyMessages {
    private static final int CRC_AT = BatchLayout.PREFIX_BYTES;
    private static final int GZIP = 1;

    private LegacyMessages() {}

    static ByteBuf plain(long offset) {
        return entry(offset, 0, timestampOf(offset), new byte[] {'v'});
    }

    /// Returns one compressed entry with the offsets `[first, last]`.
    static ByteBuf compressed(long first, long last) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            for (long offset = first; offset <= last; offset++) {
                gzip.write(
                        ByteBufUtil.getBytes(
                                entry(offset - first, 0, timestampOf(offset), new byte[] {'v'})));
            }
        }
        return entry(last, GZIP, timestampOf(last), bytes.toByteArray());
    }

    private static ByteBuf entry(long offset, int attributes, long timestampMs, byte[] value) {
        ByteBuf entry = Unpooled.buffer().writeLong(offset).writeZero(2 * Integer.BYTES);
        entry.writeByte(1).writeByte(attributes).writeLong(timestampMs);
        entry.writeInt(-1).writeInt(value.length).writeBytes(value);
        var crc = new CRC32();
        crc.update(
                entry.nioBuffer(BatchLayout.MAGIC_AT, entry.writerIndex() - BatchLayout.MAGIC_AT));
        return entry.setInt(BatchLayout.LENGTH_AT, entry.writerIndex() - BatchLayout.PREFIX_BYTES)
                .setInt(CRC_AT, (int) crc.getValue());
    }
}

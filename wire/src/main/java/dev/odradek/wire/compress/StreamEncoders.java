package dev.odradek.wire.compress;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.xerial.snappy.SnappyOutputStream;

/// Compresses input that is not in memory at once. For input that is, [Codec#compress] is faster.
public final class StreamEncoders {
    private static final long UNKNOWN_SIZE = -1;

    private StreamEncoders() {}

    /// Returns a stream that appends to `target`. The output is complete once it is closed.
    ///
    /// @throws CodecUnavailableException if the codec's library cannot be loaded
    public static OutputStream open(Codec codec, ByteBuf target) throws IOException {
        var out = new ByteBufOutputStream(target);
        try {
            return switch (codec.compression()) {
                case NONE -> out;
                case GZIP -> new BufferedOutputStream(new Gzip(out, codec.level()));
                case SNAPPY -> new SnappyOutputStream(out);
                case LZ4 ->
                        new LZ4FrameOutputStream(
                                out,
                                LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
                                UNKNOWN_SIZE,
                                Lz4Library.compressor(codec.level()),
                                Lz4Library.HASH,
                                LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE);
                case ZSTD ->
                        new BufferedOutputStream(
                                new ZstdOutputStreamNoFinalizer(out, codec.level()));
            };
        } catch (LinkageError e) {
            throw new CodecUnavailableException(codec.compression(), e);
        }
    }

    private static final class Gzip extends GZIPOutputStream {
        Gzip(OutputStream out, int level) throws IOException {
            super(out, Encoders.DEFLATE_CHUNK_BYTES);
            def.setLevel(level);
        }
    }
}

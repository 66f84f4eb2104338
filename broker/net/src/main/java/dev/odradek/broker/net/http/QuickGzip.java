package dev.odradek.broker.net.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// Compresses with as little work as gzip can do: text that repeats itself shrinks all the same.
final class QuickGzip extends GZIPOutputStream {
    QuickGzip(OutputStream out) throws IOException {
        super(out, HttpBody.PIECE_BYTES);
        def.setLevel(Deflater.BEST_SPEED);
    }

    /// Lets go of the memory; an answer that is not [#finish]ed stays cut off.
    @Override
    public void close() {
        def.end();
    }
}

package dev.odradek.broker.net.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// A gzip stream at the fastest compression level, which still shrinks repetitive text well.
final class FastGzipOutputStream extends GZIPOutputStream {
    FastGzipOutputStream(OutputStream out) throws IOException {
        super(out, HttpResponseOutputStream.CHUNK_BYTES);
        def.setLevel(Deflater.BEST_SPEED);
    }

    /// Releases the deflater's memory without finishing the stream. A response for which [#finish]
    /// was not called stays truncated.
    @Override
    public void close() {
        def.end();
    }
}

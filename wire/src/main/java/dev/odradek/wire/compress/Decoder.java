package dev.odradek.wire.compress;

import java.io.IOException;

/// The decompression stream of one codec, for untrusted input. It does not limit the output size;
/// [BoundedDecompressor] adds that limit and translates exceptions.
interface Decoder {
    /// @return the number of bytes stored in `target`, at least 1, or -1 at the end of the stream
    /// @throws IOException or an unchecked exception if the input is malformed
    int read(byte[] target, int at, int lengthBytes) throws IOException;

    /// The number of input bytes consumed so far, for error messages.
    long position();

    void close();
}

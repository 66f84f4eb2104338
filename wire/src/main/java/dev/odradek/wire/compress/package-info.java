/// The four compression codecs of record batches: gzip, snappy with Xerial's framing, lz4 in its
/// frame format, and zstd. Compression goes from buffer to buffer. Decompression is streamed with a
/// limit on the output size, and malicious input can cause only two exceptions:
/// [dev.odradek.wire.compress.MalformedCompressionException] and
/// [dev.odradek.wire.compress.DecompressionLimitException]. This package owns no files.
///
/// Thread safety: values are immutable; a [dev.odradek.wire.compress.BoundedDecompressor] is not
/// thread-safe and belongs to the caller that opened it.
@NullMarked
package dev.odradek.wire.compress;

import org.jspecify.annotations.NullMarked;

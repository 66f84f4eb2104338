/// The four compression codecs of record batches: gzip, snappy with Xerial's framing, lz4 in its
/// frame format, and zstd. Compression goes from buffer to buffer. Decompression is a bounded
/// stream that malicious input can end in only two ways:
/// [dev.odradek.wire.compress.MalformedCompressionException] and
/// [dev.odradek.wire.compress.DecompressionLimitException]. This package owns no files.
///
/// Threads: values are immutable; a [dev.odradek.wire.compress.BoundedDecompressor] belongs to the
/// caller that opened it.
@NullMarked
package dev.odradek.wire.compress;

import org.jspecify.annotations.NullMarked;

/// The primitives of the Kafka protocol: bounds-checked reading and writing of its field types on
/// netty buffers. This package owns no files.
///
/// Readers and writers are not thread-safe; everything else is immutable.
@NullMarked
package dev.odradek.wire.codec;

import org.jspecify.annotations.NullMarked;

/// Tests of the primitive encodings.
///
/// Each test runs on a single thread.
@NullMarked
package dev.odradek.wire.codec;

import org.jspecify.annotations.NullMarked;

/// Conversion between record batches and the message sets of old clients (magic 0 and 1). See
/// [dev.odradek.wire.record.LegacyBatches] for their layout.
///
/// Threads: a conversion belongs to the thread that runs it, which should not be an event loop.
@NullMarked
package dev.odradek.wire.legacy;

import org.jspecify.annotations.NullMarked;

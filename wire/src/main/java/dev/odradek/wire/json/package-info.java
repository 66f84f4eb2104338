/// Formats requests and responses as JSON for logs. Most of the code is generated.
///
/// Threads: each text belongs to one thread at a time.
@NullMarked
package dev.odradek.wire.json;

import org.jspecify.annotations.NullMarked;

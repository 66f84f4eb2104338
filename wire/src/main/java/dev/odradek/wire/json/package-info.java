/// Formats requests and responses as JSON for logs. Most of the code is generated.
///
/// A [dev.odradek.wire.json.JsonText] is not thread-safe: only one thread may use it at a time.
@NullMarked
package dev.odradek.wire.json;

import org.jspecify.annotations.NullMarked;

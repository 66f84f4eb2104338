/// Writes JSON: requests and responses for logs, mostly with generated code, and the objects of the
/// console and the commands.
///
/// A [dev.odradek.wire.json.JsonText] is not thread-safe: only one thread may use it at a time.
@NullMarked
package dev.odradek.wire.json;

import org.jspecify.annotations.NullMarked;

/// Writes responses to a socket within a shared memory budget, sending records straight from their
/// files where possible. Start with `AnswerStream`.
@NullMarked
package dev.odradek.broker.net.response;

import org.jspecify.annotations.NullMarked;

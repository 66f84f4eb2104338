/// Writes responses to a socket within a shared memory budget, sending records directly from their
/// files where possible. Start with `ResponseStream`.
@NullMarked
package dev.odradek.broker.net.response;

import org.jspecify.annotations.NullMarked;

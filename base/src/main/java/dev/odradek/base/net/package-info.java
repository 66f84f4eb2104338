/// Connections to other nodes. They carry frames of bytes, which the caller interprets.
///
/// Threads: each connection is owned by the loop on which it was opened.
@NullMarked
package dev.odradek.base.net;

import org.jspecify.annotations.NullMarked;

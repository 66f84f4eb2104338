/// Network addresses, and connections to other nodes. Connections carry frames of bytes, which the
/// caller interprets.
///
/// A connection is not thread-safe: it is used only on the event loop on which it was opened.
@NullMarked
package dev.odradek.base.net;

import org.jspecify.annotations.NullMarked;

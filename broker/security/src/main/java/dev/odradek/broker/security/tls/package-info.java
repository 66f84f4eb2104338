/// What TLS needs to know: the certificates of a node and those it trusts, as the `ssl.*` settings
/// say, and the names of clients that show one. The engine of a connection is selected in
/// [dev.odradek.broker.net].
///
/// Threads: what changes with its files is behind a monitor; all else is immutable.
@NullMarked
package dev.odradek.broker.security.tls;

import org.jspecify.annotations.NullMarked;

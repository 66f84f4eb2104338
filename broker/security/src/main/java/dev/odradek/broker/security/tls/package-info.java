/// TLS configuration: a node's certificates and trust store from the `ssl.*` settings, and the
/// principals of clients that present a certificate. The TLS engine of a connection is selected in
/// [dev.odradek.broker.net].
///
/// Threads: state that is reloaded from files is guarded by a monitor; everything else is
/// immutable.
@NullMarked
package dev.odradek.broker.security.tls;

import org.jspecify.annotations.NullMarked;

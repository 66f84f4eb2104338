/// The network layer of a node: listeners, connections and their memory. Bytes are assembled into
/// frames here, ordered in `broker.pipeline`, and parsed into requests in `broker.dispatch`. Start
/// with `NetworkServer`, which implements `NodeNetwork`; `ConnectionInitializer` assembles one
/// connection.
///
/// | sub-package | content |
/// | --- | --- |
/// | `listener` | listener bindings and connection limits |
/// | `loop` | the event loops and their watchdog |
/// | `frame` | assembly of incoming frames within a memory budget |
/// | `response` | writing of responses within a memory budget |
/// | `tls` | TLS engines and handshakes |
/// | `http` | the HTTP listener |
/// | `outbound` | connections to other nodes |
///
/// Files: none.
///
/// Thread safety: each connection is confined to one event loop; only the memory budgets and
/// [dev.odradek.broker.net.listener.ConnectionAdmission] are shared. No other lock is acquired
/// while one of their locks is held.
@NullMarked
package dev.odradek.broker.net;

import org.jspecify.annotations.NullMarked;

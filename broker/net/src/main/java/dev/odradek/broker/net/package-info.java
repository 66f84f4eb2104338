/// The network of a node: listeners, connections, the order of responses, and back-pressure. Bytes
/// become frames here, and frames become requests in `broker.dispatch`. Start with `NetworkServer`,
/// which implements `NodeNetwork`; `RequestFlow` orders the requests of one connection.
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
/// Threads: each connection belongs to one event loop and is touched by no other; only the memory
/// budgets and [dev.odradek.broker.net.listener.ConnectionAdmission] are shared. Their locks are
/// leaves.
@NullMarked
package dev.odradek.broker.net;

import org.jspecify.annotations.NullMarked;

/// Decides when the requests of a connection start and when their responses leave. Start with
/// `RequestPipeline`. The package knows no sockets: Netty and the cluster simulation each supply a
/// `Transport` and a `ReadGate`.
///
/// Files: none.
///
/// Thread safety: a pipeline is confined to the event loop of its connection. Only
/// `PendingResponse` may be completed on any thread.
@NullMarked
package dev.odradek.broker.pipeline;

import org.jspecify.annotations.NullMarked;

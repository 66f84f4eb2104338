/// The training run: a short run of a node, performed once after the build. It covers startup, the
/// requests that standard clients send, and shutdown. The JVM records what it loaded, linked and
/// compiled in its ahead-of-time (AOT) cache, which speeds up the startup of later nodes. Nothing
/// in this package runs in a production node.
///
/// Files: only the given directory, which is used as a node's data directory.
///
/// Threads: the main thread sends the traffic over blocking sockets.
@NullMarked
package dev.odradek.broker.training;

import org.jspecify.annotations.NullMarked;

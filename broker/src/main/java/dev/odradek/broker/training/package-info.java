/// The training run: a short run of a node, performed once after the build. It covers startup, the
/// requests that standard clients send, replication, and shutdown. The JVM records what it loaded,
/// linked and profiled in its ahead-of-time (AOT) cache. Later nodes then start faster, and compile
/// their code without profiling it first. Nothing in this package runs in a production node.
///
/// Files: only in the given directory.
///
/// Threads: the main thread sends the built-in traffic over blocking sockets.
@NullMarked
package dev.odradek.broker.training;

import org.jspecify.annotations.NullMarked;

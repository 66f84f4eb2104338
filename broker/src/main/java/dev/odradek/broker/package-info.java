/// The process and the order of its parts. [dev.odradek.broker.Main] starts a node, and
/// [dev.odradek.broker.Server] lists its parts, each of which assembles itself in its own package.
///
/// Threads: start and stop run on the main thread and the shutdown hook; everything else on the
/// owners that the parts name.
@NullMarked
package dev.odradek.broker;

import org.jspecify.annotations.NullMarked;

/// An asynchronous client of one cluster, Kafka 2.1 or later.
///
/// Threads: the command's event loop.
@NullMarked
package dev.odradek.broker.mirror.cluster;

import org.jspecify.annotations.NullMarked;

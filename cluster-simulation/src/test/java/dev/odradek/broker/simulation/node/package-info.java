/// The nodes of a simulated cluster: their configuration, files, connections and bucket, and the
/// checks that run inside a connection.
@NullMarked
package dev.odradek.broker.simulation.node;

import org.jspecify.annotations.NullMarked;

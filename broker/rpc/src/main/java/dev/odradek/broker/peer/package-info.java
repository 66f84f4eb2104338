/// Requests to other nodes: versions agreed on, several under way on one connection, answers or
/// failures for each.
///
/// Threads: a channel is owned by one of the loops of [dev.odradek.base.net.Peers].
@NullMarked
package dev.odradek.broker.peer;

import org.jspecify.annotations.NullMarked;

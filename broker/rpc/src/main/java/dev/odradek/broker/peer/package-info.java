/// Sends requests to other nodes: negotiates versions, pipelines requests on one connection, and
/// reports a response or failure for each.
///
/// A channel's state is confined to one of the event loops of [dev.odradek.base.net.Peers].
@NullMarked
package dev.odradek.broker.peer;

import org.jspecify.annotations.NullMarked;

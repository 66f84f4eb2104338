/// The framework from which a node is assembled. [dev.odradek.broker.node.NodePart] is the
/// interface of a component (a "part"), and [dev.odradek.broker.node.NodeContext] holds the
/// services that all parts share. The node's cluster membership is here too, since most parts need
/// it.
///
/// Parts are built by the thread that starts the node. After that, each class documents which
/// thread may use it.
@NullMarked
package dev.odradek.broker.node;

import org.jspecify.annotations.NullMarked;

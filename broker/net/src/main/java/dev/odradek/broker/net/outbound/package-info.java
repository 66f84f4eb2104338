/// Connections that this node opens to other nodes. `SocketPeers` implements `base.net.Peers`.
@NullMarked
package dev.odradek.broker.net.outbound;

import org.jspecify.annotations.NullMarked;

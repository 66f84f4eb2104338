package dev.odradek.broker.net;

import dev.odradek.base.net.Peers;
import dev.odradek.broker.net.tls.TlsEngines;

/// A network that can encrypt its connections to other nodes.
public interface TlsPeers {
    /// Connections to other nodes that use these engines; they close with the network.
    Peers peers(TlsEngines tls);
}

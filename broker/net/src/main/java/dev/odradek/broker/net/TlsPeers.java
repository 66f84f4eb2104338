package dev.odradek.broker.net;

import dev.odradek.base.net.Peers;
import dev.odradek.broker.net.tls.TlsEngines;

/// A network that can encrypt its connections to other nodes.
public interface TlsPeers {
    /// Returns connections to other nodes that use these engines. They are closed with the network.
    Peers peers(TlsEngines tls);
}

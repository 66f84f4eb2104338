package dev.odradek.broker.security.sasl;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;

/// Authenticates this node to other nodes. Steps run on worker threads, not on event loops.
record NodeLogin(String mechanism, ClientMechanism client, WorkerPool workers)
        implements PeerAuthenticator {
    @Override
    public Exchange begin(PeerAddress address) {
        ClientMechanism.Exchange exchange = client.begin(address.host());
        return (challenge, onStep) -> {
            if (!workers.tryExecute(() -> onStep.accept(exchange.next(challenge)))) {
                onStep.accept(new Step.Fail("this node is shutting down"));
            }
        };
    }
}

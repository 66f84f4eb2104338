package dev.odradek.broker.security.sasl;

import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import java.nio.charset.StandardCharsets;

/// The client side of PLAIN, which sends a single token. Source: RFC 4616.
record PlainClient(UserPassword credentials) implements ClientMechanism {
    @Override
    public Exchange begin(String host) {
        return new Exchange() {
            private boolean isSent;

            @Override
            public Step next(byte[] challenge) {
                if (isSent) {
                    return new Step.Done();
                }
                isSent = true;
                String token = "\0" + credentials.user() + "\0" + credentials.password();
                return new Step.Send(token.getBytes(StandardCharsets.UTF_8));
            }
        };
    }
}

package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// The client side of OAUTHBEARER. Source: RFC 7628.
///
/// @param extensions the SASL extensions that are sent with each token
record OAuthClient(RefreshingToken token, Map<String, String> extensions)
        implements ClientMechanism {
    private static final char SEPARATOR = 1;

    @Override
    public Exchange begin(String host) {
        return new Exchange() {
            private boolean isSent;

            @Override
            public Step next(byte[] challenge) {
                if (isSent) {
                    return challenge.length == 0
                            ? new Step.Done()
                            : new Step.Fail(
                                    "the token was rejected: "
                                            + new String(challenge, StandardCharsets.UTF_8));
                }
                isSent = true;
                return firstMessage();
            }
        };
    }

    private Step firstMessage() {
        var message = new StringBuilder("n,,").append(SEPARATOR);
        try {
            message.append("auth=Bearer ").append(token.current()).append(SEPARATOR);
        } catch (IOException e) {
            return new Step.Fail(String.valueOf(e.getMessage()));
        }
        extensions.forEach(
                (name, value) -> message.append(name).append('=').append(value).append(SEPARATOR));
        return new Step.Send(message.append(SEPARATOR).toString().getBytes(StandardCharsets.UTF_8));
    }
}

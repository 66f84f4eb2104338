package dev.odradek.broker.security.sasl.scram;

import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramMechanism;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// Lets Kafka's SCRAM server, which runs custom callback handlers, accept a [RepeatedNonce].
///
/// It rewrites the final message to the standard form. A proof is the client's key XOR a signature
/// of the messages, so it exchanges that signature too. The new proof is valid only if the original
/// is, and the wrapped exchange alone decides. All other messages pass unchanged.
public final class RepeatedNonceExchange implements ServerExchange {
    private final ServerExchange exchange;
    private final ScramMechanism mechanism;
    private final ScramServer.Users users;
    private @Nullable FirstRound firstRound;
    private boolean hasRepeatedNonce;

    private record FirstRound(ScramMessage client, ScramMessage server) {}

    /// @param users returns the credentials that `exchange` uses
    public RepeatedNonceExchange(
            ServerExchange exchange, ScramMechanism mechanism, ScramServer.Users users) {
        this.exchange = exchange;
        this.mechanism = mechanism;
        this.users = users;
    }

    @Override
    public Outcome next(byte[] token) {
        if (firstRound != null) {
            Outcome translated = translate(new ScramMessage(token), firstRound);
            return translated != null ? translated : exchange.next(token);
        }
        Outcome outcome = exchange.next(token);
        if (outcome instanceof Challenge(byte[] challenge)) {
            firstRound = new FirstRound(new ScramMessage(token), new ScramMessage(challenge));
        }
        return outcome;
    }

    /// Returns null unless the message has a repeated nonce, and is that of a known user.
    private @Nullable Outcome translate(ScramMessage last, FirstRound round) {
        String saslName = round.client().value(2, 'n');
        String user = saslName == null ? null : ScramMessage.user(saslName);
        String clientNonce = round.client().value(3, 'r');
        String nonce = round.server().value(0, 'r');
        byte[] proof = ScramMessage.decode(last.value(2, 'p'));
        if (user == null
                || clientNonce == null
                || nonce == null
                || proof == null
                || last.size() != 3
                || !RepeatedNonce.isIn(last, clientNonce, nonce)
                || !(users.credential(user) instanceof ScramCredential credential)) {
            return null;
        }
        String earlier = round.client().from(2) + "," + round.server().from(0) + ",";
        byte[] sent = ScramMessage.bytes(earlier + last.part(0) + "," + last.part(1));
        String standard = last.part(0) + ",r=" + nonce;
        byte[] sentSignature = mechanism.hmac(credential.storedKey(), sent);
        byte[] signature =
                mechanism.hmac(credential.storedKey(), ScramMessage.bytes(earlier + standard));
        for (int i = 0; i < Math.min(proof.length, signature.length); i++) {
            proof[i] = (byte) (proof[i] ^ sentSignature[i] ^ signature[i]);
        }
        Outcome outcome =
                exchange.next(ScramMessage.bytes(standard + ",p=" + ScramMessage.encode(proof)));
        if (!(outcome instanceof Accepted accepted)) {
            return outcome;
        }
        hasRepeatedNonce = true;
        String response = "v=" + ScramMessage.encode(mechanism.hmac(credential.serverKey(), sent));
        return new Accepted(
                ScramMessage.bytes(response), accepted.principal(), accepted.expiresMs());
    }

    @Override
    public boolean hasRepeatedNonce() {
        return hasRepeatedNonce;
    }

    @Override
    public @Nullable SaslServer saslServer() {
        return exchange.saslServer();
    }

    @Override
    public void dispose() {
        exchange.dispose();
    }
}

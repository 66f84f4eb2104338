package dev.odradek.broker.security.sasl.scram;

import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.wire.ApiKey;

/// The final SCRAM message of librdkafka before 2.6.1, which repeats the client's nonce before the
/// combined one. Kafka 3.9 accepts it, and Kafka 4 does not. It is no weaker than the standard
/// form, because its proof still covers the server's nonce.
public final class RepeatedNonce {
    /// Stands for this form among the requests of an old client. No request has that version.
    public static final RequestVersion REQUEST =
            new RequestVersion(ApiKey.SASL_AUTHENTICATE.id(), (short) -1);

    private RepeatedNonce() {}

    /// Describes a request of an old client, which may be [#REQUEST].
    public static String describe(RequestVersion request) {
        return request.equals(REQUEST)
                ? "a repeated SCRAM nonce (librdkafka before 2.6.1)"
                : request.toString();
    }

    /// @param combinedNonce the nonce of the server's first message
    static boolean isIn(ScramMessage last, String clientNonce, String combinedNonce) {
        return (clientNonce + combinedNonce).equals(last.value(1, 'r'));
    }
}

package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.jspecify.annotations.Nullable;

/// The client side of GSSAPI, which obtains a service ticket for the other node from a KDC. Source:
/// RFC 4752; Kafka 4.3.1 SaslClientAuthenticator.
///
/// @param service the service name in the other node's Kerberos principal, `service/host`
/// @param isNative whether the native library supplies the ticket; see [NativeGss]
record GssapiClient(KerberosLogin login, String service, boolean isNative)
        implements ClientMechanism {
    @Override
    public Exchange begin(String host) {
        return new Exchange() {
            private @Nullable SaslClient client;

            @Override
            public Step next(byte[] challenge) {
                try {
                    SaslClient current = client == null ? create(host) : client;
                    client = current;
                    if (current.isComplete()) {
                        return new Step.Done();
                    }
                    byte[] token =
                            Subject.callAs(subject(), () -> current.evaluateChallenge(challenge));
                    return new Step.Send(token == null ? new byte[0] : token);
                } catch (CompletionException e) {
                    return new Step.Fail(
                            "this node failed to use its Kerberos ticket for "
                                    + service
                                    + "/"
                                    + host
                                    + ": "
                                    + KerberosErrors.describeLoginFailure(e));
                }
            }
        };
    }

    private @Nullable Subject subject() {
        return isNative ? null : login.subject();
    }

    private SaslClient create(String host) {
        return Subject.callAs(
                subject(),
                () ->
                        Sasl.createSaslClient(
                                new String[] {GssapiSetup.MECHANISM},
                                isNative ? null : login.principal(),
                                service,
                                HostNames.of(host),
                                Map.of(),
                                callbacks -> {
                                    throw new UnsupportedCallbackException(callbacks[0]);
                                }));
    }
}

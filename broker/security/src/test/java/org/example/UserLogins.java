package org.example;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.util.List;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/// Custom login classes and callback handlers, as a user would write them.
public final class UserLogins {
    private UserLogins() {}

    /// Provides the credential of a single delegation token, which `ann` owns.
    public static class Tokens implements AuthenticateCallbackHandler {
        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof DelegationTokenCredentialCallback token) {
                    token.tokenOwner("ann");
                    token.tokenExpiryTimestamp(Long.MAX_VALUE);
                    try {
                        token.scramCredential(
                                new ScramFormatter(ScramMechanism.SCRAM_SHA_256)
                                        .generateCredential("hmac", 4096));
                    } catch (NoSuchAlgorithmException e) {
                        throw new IllegalStateException(e);
                    }
                }
            }
        }

        @Override
        public void close() {}
    }

    /// A SCRAM credential store in which every user has the password `secret`.
    public static class Passwords extends Tokens {
        private final ScramCredential credential;

        public Passwords() throws NoSuchAlgorithmException {
            credential =
                    new ScramFormatter(ScramMechanism.SCRAM_SHA_256)
                            .generateCredential("secret", 4096);
        }

        @Override
        public void handle(Callback[] callbacks) {
            ((ScramCredentialCallback) callbacks[1]).scramCredential(credential);
        }
    }

    /// A Kerberos login that needs no KDC.
    public static class Kerberos implements Login {
        private final Subject subject = new Subject();

        @Override
        public void configure(
                Map<String, ?> configs,
                String name,
                Configuration configuration,
                AuthenticateCallbackHandler handler) {}

        @Override
        public LoginContext login() {
            subject.getPrincipals().add(new KerberosPrincipal("broker/node1.home@HOME"));
            return null;
        }

        @Override
        public Subject subject() {
            return subject;
        }

        @Override
        public String serviceName() {
            return "broker";
        }

        @Override
        public void close() {}
    }

    /// A GSSAPI provider without tickets: it accepts the name that a client sends, and responds
    /// with the service name.
    public static final class Tickets extends Provider {
        private static final long serialVersionUID = 1;

        /// The number of SASL servers that were disposed of.
        public static int disposed;

        public Tickets() {
            super("Tickets", "1", "GSSAPI without tickets");
            put("SaslServerFactory.GSSAPI", Factory.class.getName());
        }

        /// Instantiated by the JDK.
        public static class Factory implements SaslServerFactory {
            @Override
            public SaslServer createSaslServer(
                    String mechanism,
                    String protocol,
                    String server,
                    Map<String, ?> properties,
                    CallbackHandler handler) {
                return new Side(protocol + "/" + server);
            }

            @Override
            public String[] getMechanismNames(Map<String, ?> properties) {
                return new String[] {"GSSAPI"};
            }
        }

        private static final class Side implements SaslServer {
            private final String service;
            private String client;

            Side(String service) {
                this.service = service;
            }

            @Override
            public String getMechanismName() {
                return "GSSAPI";
            }

            @Override
            public byte[] evaluateResponse(byte[] response) {
                client = new String(response, StandardCharsets.UTF_8);
                return service.getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public boolean isComplete() {
                return client != null;
            }

            @Override
            public String getAuthorizationID() {
                return client;
            }

            @Override
            public byte[] unwrap(byte[] incoming, int offset, int length) {
                throw new IllegalStateException();
            }

            @Override
            public byte[] wrap(byte[] outgoing, int offset, int length) {
                throw new IllegalStateException();
            }

            @Override
            public Object getNegotiatedProperty(String property) {
                return null;
            }

            @Override
            public void dispose() {
                disposed++;
            }
        }
    }
}

package org.example;

import java.nio.charset.StandardCharsets;
import java.security.Provider;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.spi.LoginModule;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;

/// A custom SASL mechanism: the client sends a word, which becomes its user name.
public final class UserMechanism implements SecurityProviderCreator {
    private static final String NAME = "WORD";

    @Override
    public Provider getProvider() {
        return new Words();
    }

    private static final class Words extends Provider {
        private static final long serialVersionUID = 1;

        Words() {
            super("Words", "1", "the mechanism " + NAME);
            put("SaslServerFactory." + NAME, Factory.class.getName());
            put("SaslClientFactory." + NAME, Factory.class.getName());
        }
    }

    /// A login module that needs no credentials and always succeeds.
    public static class Module implements LoginModule {
        @Override
        public void initialize(
                Subject subject,
                CallbackHandler handler,
                Map<String, ?> shared,
                Map<String, ?> options) {}

        @Override
        public boolean login() {
            return true;
        }

        @Override
        public boolean commit() {
            return true;
        }

        @Override
        public boolean abort() {
            return false;
        }

        @Override
        public boolean logout() {
            return true;
        }
    }

    /// Creates both the client and the server.
    public static class Factory implements SaslServerFactory, SaslClientFactory {
        @Override
        public SaslServer createSaslServer(
                String mechanism,
                String protocol,
                String server,
                Map<String, ?> properties,
                CallbackHandler handler) {
            return new Side();
        }

        @Override
        public SaslClient createSaslClient(
                String[] mechanisms,
                String authorizationId,
                String protocol,
                String server,
                Map<String, ?> properties,
                CallbackHandler handler) {
            return new Side();
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> properties) {
            return new String[] {NAME};
        }
    }

    /// Serves as either the client or the server.
    private static final class Side implements SaslServer, SaslClient {
        private String word = "";

        @Override
        public String getMechanismName() {
            return NAME;
        }

        @Override
        public boolean hasInitialResponse() {
            return true;
        }

        @Override
        public byte[] evaluateChallenge(byte[] challenge) {
            word = "somebody";
            return word.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] evaluateResponse(byte[] response) throws SaslException {
            word = new String(response, StandardCharsets.UTF_8);
            if (word.isEmpty()) {
                throw new SaslException("not a word");
            }
            return new byte[0];
        }

        @Override
        public boolean isComplete() {
            return !word.isEmpty();
        }

        @Override
        public String getAuthorizationID() {
            return word;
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
        public void dispose() {}
    }
}

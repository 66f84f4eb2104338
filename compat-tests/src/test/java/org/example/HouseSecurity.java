package org.example;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.security.Provider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLEngine;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;

/// Sample security plug-ins, written against Apache Kafka's interfaces.
public final class HouseSecurity {
    private HouseSecurity() {}

    /// A custom principal type.
    public static class Resident extends KafkaPrincipal {
        private final boolean isOwner;

        /// Creates a principal.
        ///
        /// @param isOwner whether the principal may access topics whose names start with `cellar`
        public Resident(String name, boolean isOwner) {
            super("Resident", name);
            this.isOwner = isOwner;
        }
    }

    /// Builds a [Resident] for each client that authenticates with SASL.
    public static class Doorman implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            if (context instanceof SaslAuthenticationContext login) {
                if (login.sslSession().isEmpty()) {
                    throw new IllegalStateException("The connection is not encrypted");
                }
                String name = login.server().getAuthorizationID();
                return new Resident(name, name.equals("alice"));
            }
            return KafkaPrincipal.ANONYMOUS;
        }

        @Override
        public byte[] serialize(KafkaPrincipal principal) {
            boolean isOwner = principal instanceof Resident resident && resident.isOwner;
            String text = (isOwner ? "+" : "-") + principal;
            return text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public KafkaPrincipal deserialize(byte[] bytes) {
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split(":", 2);
            return parts[0].endsWith("Resident")
                    ? new Resident(parts[1], parts[0].startsWith("+"))
                    : new KafkaPrincipal(parts[0].substring(1), parts[1]);
        }
    }

    /// An authorizer that restricts `cellar` topics to owners, and allows nodes everything on the
    /// controller listener.
    public static class Guard implements Authorizer {
        /// Static, because a combined node creates two authorizer instances.
        private static final List<AclBinding> NOTES = new CopyOnWriteArrayList<>();

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            for (Endpoint endpoint : info.endpoints()) {
                ready.put(endpoint, CompletableFuture.completedFuture(null));
            }
            return ready;
        }

        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext context, List<Action> actions) {
            List<AuthorizationResult> results = new ArrayList<>();
            for (Action action : actions) {
                // CREATE on the cluster would also allow creating `cellar` topics.
                boolean isCellar =
                        action.resourcePattern().resourceType() == ResourceType.TOPIC
                                ? action.resourcePattern().name().startsWith("cellar")
                                : action.operation() == AclOperation.CREATE;
                boolean isAllowed =
                        context.principal() instanceof Resident resident
                                ? resident.isOwner || !isCellar
                                : context.listenerName().equals("CONTROLLER");
                results.add(isAllowed ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED);
            }
            return results;
        }

        @Override
        public List<? extends CompletionStage<AclCreateResult>> createAcls(
                AuthorizableRequestContext context, List<AclBinding> bindings) {
            List<CompletionStage<AclCreateResult>> results = new ArrayList<>();
            for (AclBinding binding : bindings) {
                NOTES.add(binding);
                results.add(CompletableFuture.completedFuture(AclCreateResult.SUCCESS));
            }
            return results;
        }

        @Override
        public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext context, List<AclBindingFilter> filters) {
            List<CompletionStage<AclDeleteResult>> results = new ArrayList<>();
            for (AclBindingFilter filter : filters) {
                List<AclBindingDeleteResult> deleted = new ArrayList<>();
                for (AclBinding acl : NOTES) {
                    if (filter.matches(acl) && NOTES.remove(acl)) {
                        deleted.add(new AclBindingDeleteResult(acl));
                    }
                }
                results.add(CompletableFuture.completedFuture(new AclDeleteResult(deleted)));
            }
            return results;
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return NOTES.stream().filter(filter::matches).toList();
        }

        @Override
        public void close() {
            System.out.println("Guard is closed");
        }
    }

    /// Accepts the user name repeated twice as the password.
    public static class Passwords implements AuthenticateCallbackHandler {
        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) {
            String name = "";
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback asked) {
                    name = asked.getDefaultName();
                } else if (callback instanceof PlainAuthenticateCallback asked) {
                    asked.authenticated((name + name).equals(new String(asked.password())));
                }
            }
        }

        @Override
        public void close() {}
    }

    /// Registers [Knock].
    public static class Providers implements SecurityProviderCreator {
        @Override
        public Provider getProvider() {
            return new Knock();
        }
    }

    /// Opens the key store with a password that is not in the properties file.
    public static class Engines implements SslEngineFactory {
        private final DefaultSslEngineFactory kafkas = new DefaultSslEngineFactory();

        @Override
        public void configure(Map<String, ?> configs) {
            Map<String, Object> all = new HashMap<>(configs);
            all.put("ssl.keystore.password", new Password("changeit"));
            kafkas.configure(all);
        }

        @Override
        public SSLEngine createClientSslEngine(String host, int port, String identification) {
            return kafkas.createClientSslEngine(host, port, identification);
        }

        @Override
        public SSLEngine createServerSslEngine(String host, int port) {
            return kafkas.createServerSslEngine(host, port);
        }

        @Override
        public boolean shouldBeRebuilt(Map<String, Object> next) {
            return kafkas.shouldBeRebuilt(next);
        }

        @Override
        public Set<String> reconfigurableConfigs() {
            return kafkas.reconfigurableConfigs();
        }

        @Override
        public KeyStore keystore() {
            return kafkas.keystore();
        }

        @Override
        public KeyStore truststore() {
            return kafkas.truststore();
        }

        @Override
        public void close() throws IOException {
            kafkas.close();
        }
    }

    /// Limits the produce rate of principals that are not owners.
    public static class Rations implements ClientQuotaCallback {
        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public Map<String, String> quotaMetricTags(
                ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            boolean isOwner = principal instanceof Resident resident && resident.isOwner;
            return Map.of("kind", isOwner ? "owner" : "guest");
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            return type == ClientQuotaType.PRODUCE && "guest".equals(tags.get("kind"))
                    ? 50_000.0
                    : null;
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return false;
        }

        @Override
        @SuppressWarnings("removal")
        public boolean updateClusterMetadata(Cluster cluster) {
            return false;
        }

        @Override
        public void close() {}
    }
}

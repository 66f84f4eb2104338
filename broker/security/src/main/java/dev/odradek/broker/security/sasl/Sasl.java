package dev.odradek.broker.security.sasl;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DelegationTokens;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.kerberos.GssapiSetup;
import dev.odradek.broker.security.sasl.kerberos.KerberosRules;
import dev.odradek.broker.security.sasl.kerberos.KerberosShortNameMechanism;
import dev.odradek.broker.security.sasl.mechanism.JaasConfig;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.PrincipalBuilderMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.broker.security.sasl.oauth.OAuthSetup;
import dev.odradek.broker.security.sasl.scram.DelegationTokenCredentials;
import dev.odradek.broker.security.sasl.scram.ScramClient;
import dev.odradek.broker.security.sasl.scram.ScramServer;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ScramKey;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.metadata.TokenSecret;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds a node's SASL servers and clients from its settings.
public final class Sasl implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Sasl.class);

    /// The minimum pool size for custom classes, which may call other servers.
    private static final int PLUGIN_WORKERS = 16;

    private static final int MAX_QUEUED_KEY_READS = 10;
    private static final String PLAIN = "PLAIN";

    private final BrokerConfig config;
    private final Disk disk;
    private final Clock clock;
    private final Tasks tasks;
    private final IntSupplier threads;
    private final RandomGenerator random;
    private final String clusterId;
    private final Supplier<ClusterImage> image;
    private final WorkerPool workers;
    private final Map<String, WorkerPool> pluginWorkers = new HashMap<>();
    private final WorkerPool outboundWorkers;
    private final TaskQueue keyReader;
    private final GssapiSetup gssapi;
    private final CustomSasl customSasl;
    private final Function<String, @Nullable PrincipalBuilder> builders;
    private final Consumer<OldClient> onRepeatedNonce;

    /// @param threads the maximum number of concurrent authentications
    /// @param random must be cryptographically strong and thread-safe
    /// @param image the current metadata image; not called before the first connection is accepted
    /// @param customSasl used where the settings name custom classes
    /// @param builders returns the custom principal builder of a listener, or null if it has none
    /// @param onRepeatedNonce receives each client that has authenticated with that form of SCRAM
    public Sasl(
            BrokerConfig config,
            Disk disk,
            Clock clock,
            Tasks tasks,
            IntSupplier threads,
            RandomGenerator random,
            String clusterId,
            Supplier<ClusterImage> image,
            CustomSasl customSasl,
            Function<String, @Nullable PrincipalBuilder> builders,
            Consumer<OldClient> onRepeatedNonce) {
        this.config = config;
        this.customSasl = customSasl;
        this.builders = builders;
        this.onRepeatedNonce = onRepeatedNonce;
        this.disk = disk;
        this.clock = clock;
        this.tasks = tasks;
        this.threads = threads;
        this.random = random;
        this.clusterId = clusterId;
        this.image = image;
        this.workers = tasks.pool("login", threads);
        // This is a separate pool, so that an unresponsive token provider does not block client
        // authentication.
        this.outboundWorkers = tasks.pool("own-login", 1);
        this.keyReader = tasks.queue("issuer-keys", MAX_QUEUED_KEY_READS);
        this.gssapi = new GssapiSetup(config, disk, clock, tasks, random);
    }

    /// Returns the authenticator factory for the clients of a listener.
    ///
    /// @throws InvalidSettingException if the settings are incomplete or require an unsupported
    ///   feature
    public Authenticator.Factory listener(String listener) {
        Map<String, SaslListener.EnabledMechanism> enabledMechanisms = new HashMap<>();
        for (String mechanism : mechanisms(listener)) {
            SaslWarnings.of(plugins(listener, mechanism)).forEach(log::warn);
            Long mechanismReauthMs =
                    config.getForMechanism(
                            listener, mechanism, NetworkSettings.CONNECTIONS_MAX_REAUTH_MS);
            enabledMechanisms.put(
                    mechanism,
                    new SaslListener.EnabledMechanism(
                            withPrincipalMapping(listener, mechanism),
                            mechanismReauthMs == null
                                    ? config.getForListener(
                                            listener, NetworkSettings.CONNECTIONS_MAX_REAUTH_MS)
                                    : mechanismReauthMs,
                            workers(listener, mechanism)));
        }
        if (enabledMechanisms.isEmpty()) {
            throw new InvalidSettingException(
                    "Invalid value for configuration "
                            + SaslSettings.SASL_ENABLED_MECHANISMS
                            + ": listener "
                            + listener
                            + " needs at least one mechanism");
        }
        return new SaslListener(
                enabledMechanisms,
                config.getForListener(listener, SaslSettings.SASL_SERVER_MAX_RECEIVE_SIZE),
                config.get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS),
                config.get(OwnSettings.LEGACY_REQUESTS),
                onRepeatedNonce,
                clock);
    }

    /// Returns the worker pool for a mechanism of a listener. Each listener with custom classes has
    /// its own pool, so that a blocked class does not delay the clients of other listeners or the
    /// other brokers.
    private WorkerPool workers(String listener, String mechanism) {
        return plugins(listener, mechanism).usesKafkaServer() || builders.apply(listener) != null
                ? pluginWorkers(listener)
                : workers;
    }

    private WorkerPool pluginWorkers(String purpose) {
        return pluginWorkers.computeIfAbsent(
                purpose,
                name ->
                        tasks.pool(
                                "login-" + name,
                                () -> Math.max(PLUGIN_WORKERS, threads.getAsInt())));
    }

    /// Returns the SASL client with which this node authenticates to other brokers.
    ///
    /// @param listener the inter-broker listener
    /// @throws InvalidSettingException under the same conditions as [#listener]
    public PeerAuthenticator brokerLogin(String listener) {
        Setting<String> setting = SaslSettings.SASL_MECHANISM_INTER_BROKER_PROTOCOL;
        String mechanism = config.getForListener(listener, setting);
        if (!mechanisms(listener).contains(mechanism)) {
            throw new InvalidSettingException(
                    "Invalid value "
                            + mechanism
                            + " for configuration "
                            + setting
                            + ": must be included in "
                            + SaslSettings.SASL_ENABLED_MECHANISMS
                            + "="
                            + String.join(",", mechanisms(listener))
                            + ", because "
                            + listener
                            + " is the inter-broker listener");
        }
        return login(listener, mechanism);
    }

    /// Returns the SASL client with which this node authenticates to controllers.
    ///
    /// @param listener the first controller listener
    /// @throws InvalidSettingException under the same conditions as [#listener]
    public PeerAuthenticator controllerLogin(String listener) {
        return login(
                listener,
                config.getForListener(listener, SaslSettings.SASL_MECHANISM_CONTROLLER_PROTOCOL));
    }

    @Override
    public void close() {
        workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
        pluginWorkers.values().forEach(pool -> pool.close(WorkerPool.CLOSE_TIMEOUT_MS));
        outboundWorkers.close(WorkerPool.CLOSE_TIMEOUT_MS);
        keyReader.close();
        gssapi.close();
    }

    private List<String> mechanisms(String listener) {
        return config.getForListener(listener, SaslSettings.SASL_ENABLED_MECHANISMS);
    }

    private SaslPlugins plugins(String listener, String mechanism) {
        return new SaslPlugins(config, listener, mechanism);
    }

    private OAuthSetup oauth(String listener, List<JaasEntry> entries) {
        return new OAuthSetup(config, listener, entries, disk, clock, keyReader);
    }

    private ServerMechanism withPrincipalMapping(String listener, String mechanism) {
        KerberosRules rules =
                mechanism.equals(GssapiSetup.MECHANISM) ? gssapi.rules(listener) : null;
        ServerMechanism server =
                plugins(listener, mechanism).usesKafkaServer()
                        ? customSasl.server(listener, mechanism)
                        : server(listener, mechanism);
        PrincipalBuilder builder = builders.apply(listener);
        if (builder != null) {
            return new PrincipalBuilderMechanism(mechanism, server, builder);
        }
        return rules == null ? server : new KerberosShortNameMechanism(server, rules);
    }

    private ServerMechanism server(String listener, String mechanism) {
        if (plugins(listener, mechanism).hasCustomLogin()) {
            customSasl.saslServer(listener, mechanism);
        }
        List<JaasEntry> entries = JaasConfig.entries(config, listener, mechanism);
        if (mechanism.equals(OAuthSetup.MECHANISM)) {
            return oauth(listener, entries).server();
        }
        ScramMechanism scram = ScramMechanism.of(mechanism);
        if (scram != null) {
            return new ScramServer(
                    scram,
                    user -> image.get().scram().get(new ScramKey(user, scram.type())),
                    tokens(scram),
                    clusterId,
                    random,
                    config.get(OwnSettings.LEGACY_REQUESTS));
        }
        if (mechanism.equals(PLAIN)) {
            return new PlainServer(entries);
        }
        if (mechanism.equals(GssapiSetup.MECHANISM)) {
            return gssapi.server(listener, entries);
        }
        throw new IllegalStateException(mechanism + " is not built in");
    }

    private ScramServer.Tokens tokens(ScramMechanism mechanism) {
        TokenSecret secret = DelegationTokens.secret(config);
        return secret == null
                ? ScramServer.NO_TOKENS
                : new DelegationTokenCredentials(mechanism, secret, image, clock);
    }

    /// Returns the SASL client for a mechanism, with the settings of a listener.
    ///
    /// @throws InvalidSettingException under the same conditions as [#listener]
    public PeerAuthenticator login(String listener, String mechanism) {
        if (plugins(listener, mechanism).usesKafkaClient()) {
            return new NodeLogin(
                    mechanism,
                    customSasl.client(listener, mechanism),
                    pluginWorkers("at-" + listener));
        }
        List<JaasEntry> entries = JaasConfig.entries(config, listener, mechanism);
        if (mechanism.equals(OAuthSetup.MECHANISM)) {
            return new NodeLogin(
                    mechanism, oauth(listener, entries).client(random), outboundWorkers);
        }
        String purpose =
                "authentication to other nodes with " + mechanism + " on listener " + listener;
        ScramMechanism scram = ScramMechanism.of(mechanism);
        if (scram != null) {
            return new NodeLogin(
                    mechanism,
                    new ScramClient(scram, UserPassword.of(entries, purpose), random),
                    outboundWorkers);
        }
        if (mechanism.equals(PLAIN)) {
            return new NodeLogin(
                    mechanism, new PlainClient(UserPassword.of(entries, purpose)), outboundWorkers);
        }
        if (mechanism.equals(GssapiSetup.MECHANISM)) {
            return new NodeLogin(mechanism, gssapi.client(listener, entries), outboundWorkers);
        }
        throw new IllegalStateException(mechanism + " is not built in");
    }
}

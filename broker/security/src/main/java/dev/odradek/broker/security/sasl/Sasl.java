package dev.odradek.broker.security.sasl;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DelegationTokens;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.peer.PeerLogin;
import dev.odradek.broker.security.sasl.kerberos.GssapiSetup;
import dev.odradek.broker.security.sasl.kerberos.KerberosRules;
import dev.odradek.broker.security.sasl.kerberos.ShortNames;
import dev.odradek.broker.security.sasl.mechanism.JaasConfig;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.NamedMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.broker.security.sasl.oauth.OAuthSetup;
import dev.odradek.broker.security.sasl.scram.ScramClient;
import dev.odradek.broker.security.sasl.scram.ScramServer;
import dev.odradek.broker.security.sasl.scram.TokenUsers;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ScramKey;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.metadata.TokenSecret;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds a node's SASL servers and clients from its settings.
public final class Sasl implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Sasl.class);

    /// The minimum pool size for custom classes, which may call other servers.
    private static final int WORKERS_OF_USERS = 16;

    private static final int KEY_READS_MAX = 10;
    private static final String PLAIN = "PLAIN";

    private final BrokerConfig config;
    private final Disk disk;
    private final Clock clock;
    private final Tasks tasks;
    private final RandomGenerator random;
    private final String clusterId;
    private final Supplier<ClusterImage> image;
    private final WorkerPool workers;
    private final Map<String, WorkerPool> workersOfUsers = new HashMap<>();
    private final WorkerPool ownLogins;
    private final TaskQueue keyReader;
    private final GssapiSetup gssapi;
    private final PluggedSasl plugged;
    private final Function<String, @Nullable PrincipalBuilder> builders;

    /// @param random must be cryptographically strong and thread-safe
    /// @param image the current metadata image; not called before the first connection is accepted
    /// @param plugged used where the settings name custom classes
    /// @param builders returns the custom principal builder of a listener, or null if it has none
    public Sasl(
            BrokerConfig config,
            Disk disk,
            Clock clock,
            Tasks tasks,
            RandomGenerator random,
            String clusterId,
            Supplier<ClusterImage> image,
            PluggedSasl plugged,
            Function<String, @Nullable PrincipalBuilder> builders) {
        this.config = config;
        this.plugged = plugged;
        this.builders = builders;
        this.disk = disk;
        this.clock = clock;
        this.tasks = tasks;
        this.random = random;
        this.clusterId = clusterId;
        this.image = image;
        this.workers = tasks.pool("login", threads());
        // This is a separate pool, so that an unresponsive token provider does not block client
        // authentication.
        this.ownLogins = tasks.pool("own-login", 1);
        this.keyReader = tasks.queue("issuer-keys", KEY_READS_MAX);
        this.gssapi = new GssapiSetup(config, disk, clock, tasks, random);
    }

    private int threads() {
        return new ThreadCounts(config, tasks.processors()).networkWork();
    }

    /// Returns the authenticator factory for the clients of a listener.
    ///
    /// @throws InvalidSettingException if the settings are incomplete or require an unsupported
    ///   feature
    public Authenticator.Factory listener(String listener) {
        Map<String, SaslListener.Offer> offers = new HashMap<>();
        for (String mechanism : mechanisms(listener)) {
            SaslWarnings.of(plugs(listener, mechanism)).forEach(log::warn);
            Long ownMs =
                    config.getForMechanism(
                            listener, mechanism, NetworkSettings.CONNECTIONS_MAX_REAUTH_MS);
            offers.put(
                    mechanism,
                    new SaslListener.Offer(
                            named(listener, mechanism),
                            ownMs == null
                                    ? config.getForListener(
                                            listener, NetworkSettings.CONNECTIONS_MAX_REAUTH_MS)
                                    : ownMs,
                            workers(listener, mechanism)));
        }
        if (offers.isEmpty()) {
            throw new InvalidSettingException(
                    "Invalid value for configuration "
                            + SaslSettings.SASL_ENABLED_MECHANISMS
                            + ": listener "
                            + listener
                            + " needs at least one mechanism");
        }
        return new SaslListener(
                offers,
                config.getForListener(listener, SaslSettings.SASL_SERVER_MAX_RECEIVE_SIZE),
                config.get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS),
                clock);
    }

    /// Each listener with custom classes has its own pool, so that a blocked class does not delay
    /// the clients of other listeners or the other brokers.
    private WorkerPool workers(String listener, String mechanism) {
        return plugs(listener, mechanism).serves() || builders.apply(listener) != null
                ? workersOfUsers(listener)
                : workers;
    }

    private WorkerPool workersOfUsers(String purpose) {
        return workersOfUsers.computeIfAbsent(
                purpose,
                name -> tasks.pool("login-" + name, Math.max(WORKERS_OF_USERS, threads())));
    }

    /// Returns the SASL client with which this node authenticates to other brokers.
    ///
    /// @param listener the inter-broker listener
    /// @throws InvalidSettingException under the same conditions as [#listener]
    public PeerLogin atBrokers(String listener) {
        Setting<String> setting = SaslSettings.SASL_MECHANISM_INTER_BROKER_PROTOCOL;
        String mechanism = config.getForListener(listener, setting);
        if (!mechanisms(listener).contains(mechanism)) {
            throw new InvalidSettingException(
                    "Invalid value " + mechanism + " for configuration " + setting + ": must be included in " + SaslSettings.SASL_ENABLED_MECHANISMS + "=" + String.join(",", mechanisms(listener)) + ", because " + listener + " is the inter-broker listener");
        }
        return login(listener, mechanism);
    }

    /// Returns the SASL client with which this node authenticates to controllers.
    ///
    /// @param listener the first controller listener
    /// @throws InvalidSettingException under the same conditions as [#listener]
    public PeerLogin atControllers(String listener) {
        return login(
                listener,
                config.getForListener(listener, SaslSettings.SASL_MECHANISM_CONTROLLER_PROTOCOL));
    }

    @Override
    public void close() {
        workers.close(WorkerPool.OTHERS_MS_MAX);
        workersOfUsers.values().forEach(pool -> pool.close(WorkerPool.OTHERS_MS_MAX));
        ownLogins.close(WorkerPool.OTHERS_MS_MAX);
        keyReader.close();
        gssapi.close();
    }

    private List<String> mechanisms(String listener) {
        return config.getForListener(listener, SaslSettings.SASL_ENABLED_MECHANISMS);
    }

    private SaslPlugs plugs(String listener, String mechanism) {
        return new SaslPlugs(config, listener, mechanism);
    }

    private OAuthSetup oauth(String listener, List<JaasEntry> entries) {
        return new OAuthSetup(config, listener, entries, disk, clock, keyReader);
    }

    private ServerMechanism named(String listener, String mechanism) {
        KerberosRules rules =
                mechanism.equals(GssapiSetup.MECHANISM) ? gssapi.rules(listener) : null;
        ServerMechanism server =
                plugs(listener, mechanism).serves()
                        ? plugged.server(listener, mechanism)
                        : server(listener, mechanism);
        PrincipalBuilder builder = builders.apply(listener);
        if (builder != null) {
            return new NamedMechanism(mechanism, server, builder);
        }
        return rules == null ? server : new ShortNames(server, rules);
    }

    private ServerMechanism server(String listener, String mechanism) {
        if (plugs(listener, mechanism).hasCustomLogin()) {
            plugged.login(listener, mechanism);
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
                    random);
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
                : new TokenUsers(mechanism, secret, image, clock);
    }

    private PeerLogin login(String listener, String mechanism) {
        if (plugs(listener, mechanism).connects()) {
            return new NodeLogin(
                    mechanism,
                    plugged.client(listener, mechanism),
                    workersOfUsers("at-" + listener));
        }
        List<JaasEntry> entries = JaasConfig.entries(config, listener, mechanism);
        if (mechanism.equals(OAuthSetup.MECHANISM)) {
            return new NodeLogin(mechanism, oauth(listener, entries).client(random), ownLogins);
        }
        String purpose = "authentication to other nodes with " + mechanism + " on listener " + listener;
        ScramMechanism scram = ScramMechanism.of(mechanism);
        if (scram != null) {
            return new NodeLogin(
                    mechanism,
                    new ScramClient(scram, UserPassword.of(entries, purpose), random),
                    ownLogins);
        }
        if (mechanism.equals(PLAIN)) {
            return new NodeLogin(
                    mechanism, new PlainClient(UserPassword.of(entries, purpose)), ownLogins);
        }
        if (mechanism.equals(GssapiSetup.MECHANISM)) {
            return new NodeLogin(mechanism, gssapi.client(listener, entries), ownLogins);
        }
        throw new IllegalStateException(mechanism + " is not built in");
    }
}

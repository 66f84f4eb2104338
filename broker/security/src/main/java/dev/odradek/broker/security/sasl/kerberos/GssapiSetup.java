package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Builds GSSAPI servers and clients from the settings. Listeners with the same login module and
/// settings share one Kerberos login. The JDK's Kerberos classes are loaded on first use.
public final class GssapiSetup implements AutoCloseable {
    public static final String MECHANISM = "GSSAPI";

    private static final String SERVICE_OPTION = "serviceName";

    private final BrokerConfig config;
    private final Disk disk;
    private final Clock clock;
    private final RandomGenerator random;
    private final TaskQueue queue;
    private final Map<Key, KerberosLogin> logins = new HashMap<>();

    private record Key(JaasEntry entry, KerberosRenewal renewal, String kinit) {}

    public GssapiSetup(
            BrokerConfig config, Disk disk, Clock clock, Tasks tasks, RandomGenerator random) {
        this.config = config;
        this.disk = disk;
        this.clock = clock;
        this.random = random;
        this.queue = tasks.queue("kerberos-ticket", 1);
    }

    /// Returns the server mechanism of a listener. It produces full principal names; see
    /// [KerberosShortNameMechanism].
    ///
    /// @throws InvalidSettingException if no client could authenticate with this configuration
    public ServerMechanism server(String listener, List<JaasEntry> entries) {
        serviceName(listener, entries);
        KerberosConfig.check(disk);
        KerberosLogin login = login(listener, entries);
        String principal = login.principal();
        if (principal != null && NativeGss.isEnabled()) {
            return nativeServer(listener, login, principal);
        }
        if (principal == null || !login.hasKey()) {
            throw new InvalidSettingException(
                    describe(listener)
                            + " has no key to decrypt client tickets: configure the login"
                            + " module with useKeyTab=true, storeKey=true, a principal, and a"
                            + " keyTab that contains its key");
        }
        return new GssapiServer(login::subject, principal);
    }

    private static ServerMechanism nativeServer(
            String listener, KerberosLogin login, String principal) {
        if (NativeGss.acceptorFailure(login.subject(), principal) == null) {
            return new GssapiServer(login::subject, principal);
        }
        String failure = NativeGss.acceptorFailure(null, principal);
        if (failure != null) {
            throw new InvalidSettingException(
                    describe(listener)
                            + " found no key for "
                            + principal
                            + " in the native GSS library, which ignores the keyTab option: set"
                            + " the environment variable KRB5_KTNAME to the keytab ("
                            + failure
                            + ")");
        }
        return new GssapiServer(() -> null, principal);
    }

    /// Returns the rules that map the principals of a listener's clients to short names.
    ///
    /// @throws InvalidSettingException if a rule is invalid
    public KerberosRules rules(String listener) {
        KerberosConfig.check(disk);
        List<String> ruleTexts =
                config.getForListener(
                        listener, SaslSettings.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES);
        try {
            return new KerberosRules(ruleTexts, KerberosConfig.defaultRealm());
        } catch (IllegalArgumentException e) {
            throw InvalidSettingException.of(
                    config.nameForListener(
                            listener, SaslSettings.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES),
                    String.join(",", ruleTexts),
                    String.valueOf(e.getMessage()));
        }
    }

    /// Returns the mechanism with which this node authenticates to other nodes.
    ///
    /// @throws InvalidSettingException if this node could not authenticate with this configuration
    public ClientMechanism client(String listener, List<JaasEntry> entries) {
        String service = serviceName(listener, entries);
        KerberosConfig.check(disk);
        KerberosLogin login = login(listener, entries);
        boolean isNative = NativeGss.isEnabled() && !NativeGss.canInitiate(login.subject());
        if (!isNative && !login.hasTicket()) {
            throw new InvalidSettingException(
                    describe(listener)
                            + " has no ticket to authenticate to other nodes: remove"
                            + " isInitiator=false from the login module");
        }
        return new GssapiClient(login, service, isNative);
    }

    @Override
    public void close() {
        queue.close();
    }

    private KerberosLogin login(String listener, List<JaasEntry> entries) {
        JaasEntry entry =
                entries.stream()
                        .filter(each -> each.module() == JaasEntry.Module.KERBEROS)
                        .findFirst()
                        .orElseThrow(() ->
                                new InvalidSettingException(
                                        describe(listener)
                                                + " requires the login module"
                                                + " com.sun.security.auth.module.Krb5LoginModule"));
        var renewal =
                new KerberosRenewal(
                        config.getForListener(
                                listener, SaslSettings.SASL_KERBEROS_TICKET_RENEW_WINDOW_FACTOR),
                        config.getForListener(
                                listener, SaslSettings.SASL_KERBEROS_TICKET_RENEW_JITTER),
                        config.getForListener(
                                listener, SaslSettings.SASL_KERBEROS_MIN_TIME_BEFORE_RELOGIN));
        var key =
                new Key(
                        entry,
                        renewal,
                        config.getForListener(listener, SaslSettings.SASL_KERBEROS_KINIT_CMD));
        KerberosLogin existing = logins.get(key);
        if (existing != null) {
            return existing;
        }
        try {
            var source = new KerberosSource(key.entry().options(), key.kinit(), disk);
            var login = new KerberosLogin(source, key.renewal(), queue, clock, random);
            logins.put(key, login);
            return login;
        } catch (IOException e) {
            String principal = entry.options().get("principal");
            throw InvalidSettingException.external(
                    describe(listener)
                            + " failed to log in to Kerberos"
                            + (principal == null ? "" : " as " + principal)
                            + ": "
                            + e.getMessage());
        }
    }

    /// @throws InvalidSettingException if the service name is missing, or the JAAS option and the
    ///   setting conflict
    private String serviceName(String listener, List<JaasEntry> entries) {
        String option = JaasEntry.option(entries, SERVICE_OPTION);
        String setting = config.getForListener(listener, SaslSettings.SASL_KERBEROS_SERVICE_NAME);
        if (option == null && setting == null) {
            throw new InvalidSettingException(
                    "Missing configuration "
                            + SaslSettings.SASL_KERBEROS_SERVICE_NAME
                            + " for "
                            + describe(listener)
                            + ": set it to the first component of the brokers' Kerberos"
                            + " principals, such as kafka in kafka/host@REALM");
        }
        if (option != null && setting != null && !option.equals(setting)) {
            throw InvalidSettingException.of(
                    config.nameForListener(listener, SaslSettings.SASL_KERBEROS_SERVICE_NAME),
                    setting,
                    "conflicts with "
                            + SERVICE_OPTION
                            + "="
                            + option
                            + " in the JAAS configuration of listener "
                            + listener
                            + "; remove one of them");
        }
        return option == null ? String.valueOf(setting) : option;
    }

    private static String describe(String listener) {
        return "Listener " + listener + " with GSSAPI";
    }
}

package dev.odradek.broker.config;

import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.file.ValueSource;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.Voter;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.controller.spi.BalancerConfig;
import dev.odradek.metadata.BalancerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of one node: its properties file, the dynamic settings for this broker and for all
/// brokers, and the resulting values. Immutable; a dynamic update creates a new instance.
///
/// Order of precedence: dynamic per-broker value, dynamic cluster default, properties file,
/// built-in default. Source: Kafka DynamicBrokerConfig.
public final class BrokerConfig {
    private final Map<String, String> file;

    /// The properties as they were given, before [#withNodeId] completed them.
    private final Map<String, String> givenFile;

    private final Map<String, String> clusterDefaults;
    private final Map<String, String> brokerOverrides;
    private final Map<String, String> effective;
    private final Map<String, Object> values;
    private final List<Voter> voters;
    private final ListenerPlan listeners;
    private final ListenerPlan fileListeners;
    private final Consumer<BrokerConfig> validator;
    private final List<String> problems;
    private final DynamicVariables variables;

    /// The cluster defaults as they are stored, including the entries that are not applied.
    private final Map<String, String> storedDefaults;

    private final BalancerSettings balancer;

    private BrokerConfig(
            Map<String, String> givenFile,
            Map<String, String> storedDefaults,
            Map<String, String> clusterDefaults,
            Map<String, String> brokerOverrides,
            List<String> problems,
            Consumer<BrokerConfig> validator,
            DynamicVariables variables,
            @Nullable ListenerPlan fileListeners) {
        this.variables = variables;
        this.givenFile = givenFile;
        this.file = withNodeId(givenFile);
        this.clusterDefaults = Map.copyOf(clusterDefaults);
        this.brokerOverrides = Map.copyOf(brokerOverrides);
        this.effective =
                layered(file, variables.apply(clusterDefaults), variables.apply(brokerOverrides));
        this.values = parsed(effective);
        this.voters = Voter.parseAll(get(QuorumSettings.CONTROLLER_QUORUM_VOTERS));
        this.listeners = ListenerPlan.of(this);
        this.fileListeners = fileListeners == null ? listeners : fileListeners;
        this.problems = List.copyOf(problems);
        this.validator = validator;
        this.storedDefaults = Map.copyOf(storedDefaults);
        this.balancer = new BalancerConfigReader(file, storedDefaults, variables).read().settings();
    }

    /// Parses and validates the properties from a node's file and command line.
    ///
    /// @param properties raw values by name, with config provider variables already resolved
    /// @throws InvalidSettingException if the node cannot start with these properties; the one-line
    ///   message names the setting, its value and the valid values
    public static BrokerConfig of(Map<String, String> properties) {
        BrokerConfig config = ofTool(properties);
        var _ = AuthorizerSettings.of(config);
        TieringChecks.checkStart(config);
        return config;
    }

    /// Parses and validates properties for an offline tool, without checking the settings of the
    /// authorizer and of tiered storage, which only a running node uses.
    ///
    /// @throws InvalidSettingException as [#of] does
    public static BrokerConfig ofTool(Map<String, String> properties) {
        ZooKeeperSettings.requireKraftMode(properties);
        var config =
                new BrokerConfig(
                        new TreeMap<>(properties),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        List.of(),
                        _ -> {},
                        DynamicVariables.NONE,
                        null);
        CrossChecks.check(config);
        GroupChecks.check(config);
        return config;
    }

    /// Returns a copy with a validator that checks whether the running node can apply an update.
    /// Derived instances inherit it.
    ///
    /// @param validator throws [InvalidSettingException] for settings that the node cannot apply
    public BrokerConfig withUpdateValidator(Consumer<BrokerConfig> validator) {
        return new BrokerConfig(
                givenFile,
                storedDefaults,
                clusterDefaults,
                brokerOverrides,
                problems,
                validator,
                variables,
                fileListeners);
    }

    /// Returns a copy that can resolve variables in dynamic settings, as can the instances derived
    /// from it. Call this before [#withDynamic].
    ///
    /// @param environment the environment variables of the process, for the environment variable
    ///   provider
    /// @param plugins creates the config providers that are not built in
    public BrokerConfig withProviders(
            Map<String, String> environment, ValueSource.Factory plugins) {
        return new BrokerConfig(
                givenFile,
                storedDefaults,
                clusterDefaults,
                brokerOverrides,
                problems,
                validator,
                DynamicVariables.of(environment, plugins),
                fileListeners);
    }

    /// Returns the message, or a substitute if it could reveal the value of a variable in a dynamic
    /// setting.
    public String redact(String message) {
        return variables.redact(message);
    }

    /// The resolved values of the config provider variables in [#clusterDefaults] and
    /// [#brokerOverrides].
    public DynamicVariables variables() {
        return variables;
    }

    /// Checks that the running node can apply `updated`.
    ///
    /// @throws InvalidSettingException if it cannot
    public void validateUpdate(BrokerConfig updated) {
        validator.accept(updated);
    }

    /// Returns a copy with the dynamic settings from the cluster metadata. Entries that cannot be
    /// updated dynamically or that conflict with other settings are skipped; see [DynamicRules] and
    /// [#problems]. Variables are resolved again, which may block.
    ///
    /// @param clusterDefaults the dynamic settings for all brokers
    /// @param brokerOverrides the dynamic settings for this broker
    public BrokerConfig withDynamic(
            Map<String, String> clusterDefaults, Map<String, String> brokerOverrides) {
        List<String> found = new ArrayList<>();
        DynamicVariables resolved =
                variables.resolve(
                        file,
                        clusterDefaults,
                        brokerOverrides,
                        (name, reason) -> found.add(DynamicVariables.failure(name, reason)));
        return withDynamic(clusterDefaults, brokerOverrides, resolved, found);
    }

    /// Returns a copy with the given dynamic settings, whose variables are already resolved.
    ///
    /// @param found receives a one-line description of each entry that is not applied as written
    public BrokerConfig withDynamic(
            Map<String, String> clusterDefaults,
            Map<String, String> brokerOverrides,
            DynamicVariables resolved,
            List<String> found) {
        Map<String, String> forAll = DynamicRules.usable(clusterDefaults, false, resolved, found);
        Map<String, String> forThis = DynamicRules.usable(brokerOverrides, true, resolved, found);
        try {
            return checkedWith(clusterDefaults, forAll, forThis, resolved, found);
        } catch (InvalidSettingException _) {
            return withoutConflicts(clusterDefaults, forAll, forThis, resolved, found);
        }
    }

    /// Applies the dynamic settings, skipping only the conflicting entries. One bad entry must not
    /// disable the others: losing a cluster-wide retention setting, for example, could delete
    /// records.
    private BrokerConfig withoutConflicts(
            Map<String, String> storedDefaults,
            Map<String, String> forAll,
            Map<String, String> forThis,
            DynamicVariables resolved,
            List<String> found) {
        record Entry(Map<String, String> layer, String name, String value) {}
        Map<String, String> acceptedDefaults = new TreeMap<>();
        Map<String, String> acceptedOverrides = new TreeMap<>();
        List<Entry> remaining = new ArrayList<>();
        forAll.forEach((name, value) -> remaining.add(new Entry(acceptedDefaults, name, value)));
        forThis.forEach((name, value) -> remaining.add(new Entry(acceptedOverrides, name, value)));
        List<String> conflicts = new ArrayList<>();
        boolean progress = true;
        // Several passes are needed because some entries are valid only together with another.
        while (progress) {
            conflicts.clear();
            progress =
                    remaining.removeIf(entry -> {
                        entry.layer().put(entry.name(), entry.value());
                        try {
                            checkedWith(acceptedDefaults, acceptedOverrides, resolved);
                            return true;
                        } catch (InvalidSettingException e) {
                            entry.layer().remove(entry.name());
                            conflicts.add(
                                    entry.name() + " is ignored: " + resolved.redact(e.line()));
                            return false;
                        }
                    });
        }
        found.addAll(conflicts);
        return checkedWith(storedDefaults, acceptedDefaults, acceptedOverrides, resolved, found);
    }

    /// Returns a copy with all of the given dynamic settings applied.
    ///
    /// @throws InvalidSettingException if the values conflict
    public BrokerConfig checkedWith(
            Map<String, String> clusterDefaults,
            Map<String, String> brokerOverrides,
            DynamicVariables resolved) {
        return checkedWith(clusterDefaults, clusterDefaults, brokerOverrides, resolved, List.of());
    }

    private BrokerConfig checkedWith(
            Map<String, String> storedDefaults,
            Map<String, String> clusterDefaults,
            Map<String, String> brokerOverrides,
            DynamicVariables resolved,
            List<String> problems) {
        var config =
                new BrokerConfig(
                        givenFile,
                        storedDefaults,
                        clusterDefaults,
                        brokerOverrides,
                        problems,
                        validator,
                        resolved,
                        fileListeners);
        CrossChecks.check(config);
        DynamicUpdateChecks.checkProtocols(fileListeners, config.listeners);
        GroupChecks.check(config);
        return config;
    }

    /// Returns the [applied][Setting#applied] value of a broker setting; null only if the setting's
    /// type is nullable.
    public <T extends @Nullable Object> T get(Setting<T> setting) {
        return setting.applied(configured(setting));
    }

    /// Like [#get], but never returns a substitute. Use it to validate, describe or inherit a
    /// value.
    @SuppressWarnings({
        "unchecked",
        "NullAway"
    }) // parsed() stores only values returned by this setting's parse()
    public <T extends @Nullable Object> T configured(Setting<T> setting) {
        Object value = values.get(setting.name());
        return value == null ? setting.defaultValue() : (T) value;
    }

    /// Returns the value of a broker setting for one listener; `listener.name.<listener>.<setting>`
    /// takes precedence if set.
    ///
    /// @param listener the listener name, case-insensitive
    public <T extends @Nullable Object> T getForListener(String listener, Setting<T> setting) {
        String text = effective.get(ofListener(listener, setting));
        return text == null ? get(setting) : setting.applied(setting.parse(text));
    }

    /// Returns whether the listener uses a custom `principal.builder.class`.
    public boolean hasCustomPrincipalBuilder(String listener) {
        return !getForListener(listener, SecuritySettings.PRINCIPAL_BUILDER_CLASS)
                .equals(SecuritySettings.PRINCIPAL_BUILDER_CLASS.defaultValue());
    }

    /// Returns the value of `listener.name.<listener>.<mechanism>.<setting>`, or null if it is not
    /// set.
    ///
    /// @param listener the listener name, case-insensitive
    /// @param mechanism the SASL mechanism name, case-insensitive
    public <T extends @Nullable Object> @Nullable T getForMechanism(
            String listener, String mechanism, Setting<T> setting) {
        String text = effective.get(ofMechanism(listener, mechanism, setting));
        return text == null ? null : setting.applied(setting.parse(text));
    }

    /// Returns whether the setting is overridden for the listener.
    public boolean isSetForListener(String listener, Setting<?> setting) {
        return effective.containsKey(ofListener(listener, setting));
    }

    /// Returns the property name that supplies the setting's value for the listener.
    public String nameForListener(String listener, Setting<?> setting) {
        return isSetForListener(listener, setting) ? ofListener(listener, setting) : setting.name();
    }

    /// Returns the prefix of all per-listener settings of the listener.
    static String listenerPrefix(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    static String ofListener(String listener, Setting<?> setting) {
        return listenerPrefix(listener) + setting.name();
    }

    /// Returns the property name that [#getForMechanism] looks up.
    public static String ofMechanism(String listener, String mechanism, Setting<?> setting) {
        return listenerPrefix(listener) + mechanism.toLowerCase(Locale.ROOT) + "." + setting.name();
    }

    /// Returns whether the setting is set explicitly, even if to its default.
    public boolean isSet(Setting<?> setting) {
        return effective.containsKey(setting.name());
    }

    /// The ID of this node, at least 0.
    public int nodeId() {
        return get(NodeSettings.NODE_ID);
    }

    /// Returns the maximum number of open segment files, or empty if the node chooses it.
    public OptionalInt openFilesMax() {
        int configured = get(OwnSettings.OPEN_FILES_MAX);
        return configured > 0 ? OptionalInt.of(configured) : OptionalInt.empty();
    }

    /// The roles of this node; never empty.
    public Set<NodeRole> roles() {
        Set<NodeRole> roles = EnumSet.noneOf(NodeRole.class);
        for (String role : get(NodeSettings.PROCESS_ROLES)) {
            roles.add(NodeRole.valueOf(role.toUpperCase(Locale.ROOT)));
        }
        return roles;
    }

    /// Whether this node has the broker role.
    public boolean isBroker() {
        return roles().contains(NodeRole.BROKER);
    }

    /// Whether this node has the controller role.
    public boolean isController() {
        return roles().contains(NodeRole.CONTROLLER);
    }

    /// The `odradek.balancer.` settings. While a stored value is invalid, the mode is at most
    /// `advise`.
    public BalancerSettings balancer() {
        return balancer;
    }

    /// Returns the `odradek.balancer.` settings that result from other cluster defaults.
    public BalancerConfig balancerWith(Map<String, String> storedDefaults) {
        return new BalancerConfigReader(file, storedDefaults, variables).read();
    }

    /// The bound and advertised listeners.
    public ListenerPlan listeners() {
        return listeners;
    }

    /// The listeners according to the properties file alone.
    ListenerPlan fileListeners() {
        return fileListeners;
    }

    /// The listeners that this node binds for its roles.
    public List<Listener> servedListeners() {
        return listeners().bound().stream()
                .filter(each -> listeners().isController(each) ? isController() : isBroker())
                .toList();
    }

    /// The static voters from `controller.quorum.voters`, one per ID; empty if the voters are read
    /// from the metadata log.
    public List<Voter> voters() {
        return voters;
    }

    /// The controllers of `controller.quorum.bootstrap.servers`.
    public List<HostPort> bootstrapControllers() {
        return get(QuorumSettings.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS).stream()
                .flatMap(entry -> HostPort.parse(entry).stream())
                .toList();
    }

    /// The log directories as written in the properties; never empty.
    public List<Path> logDirs() {
        return paths(
                logDirNames(),
                get(LogSettings.LOG_DIRS) == null ? LogSettings.LOG_DIR : LogSettings.LOG_DIRS);
    }

    private static List<Path> paths(List<String> texts, Setting<?> setting) {
        return texts.stream()
                .map(text -> LocalPath.of(text, "configuration " + setting.name()))
                .distinct()
                .toList();
    }

    /// The directory of the metadata log: `metadata.log.dir`, or else the first log directory.
    public Path metadataLogDir() {
        String dir = get(QuorumSettings.METADATA_LOG_DIR);
        return dir == null
                ? logDirs().getFirst()
                : LocalPath.of(dir, "configuration " + QuorumSettings.METADATA_LOG_DIR.name());
    }

    /// The log directories that receive no new replicas.
    public List<Path> cordonedLogDirs() {
        List<String> cordoned = get(LogSettings.CORDONED_LOG_DIRS);
        return cordoned.contains(CrossChecks.ALL_DIRS)
                ? logDirs()
                : paths(cordoned, LogSettings.CORDONED_LOG_DIRS);
    }

    /// The connection limits from `max.connections.per.ip.overrides`, by host name or address.
    public Map<String, Integer> maxConnectionsPerIpOverrides() {
        return CrossChecks.ipOverrides(get(NetworkSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES));
    }

    /// Returns the warnings to log at startup, one line each: unknown settings with suggestions,
    /// settings that have no effect, settings that do not apply to the node's roles, and values
    /// with surprising effects.
    public List<String> startupWarnings() {
        return Stream.concat(StartupWarnings.of(this).stream(), ValueWarnings.of(this).stream())
                .toList();
    }

    /// Whether the properties file itself contains the setting.
    boolean isInFile(Setting<?> setting) {
        return givenFile.containsKey(setting.name());
    }

    /// Returns those [#startupWarnings] that name settings which are unknown or have no effect.
    public List<String> ignoredSettingWarnings() {
        return StartupWarnings.ofIgnored(this);
    }

    List<String> logDirNames() {
        List<String> dirs = get(LogSettings.LOG_DIRS);
        return dirs == null ? get(LogSettings.LOG_DIR) : dirs;
    }

    /// The raw values of the properties file. If only one of `node.id` and `broker.id` is set, the
    /// other has the same value.
    public Map<String, String> fileValues() {
        return file;
    }

    /// The raw dynamic settings for all brokers, with variables unresolved.
    public Map<String, String> clusterDefaults() {
        return clusterDefaults;
    }

    /// The raw dynamic settings for this broker, with variables unresolved.
    public Map<String, String> brokerOverrides() {
        return brokerOverrides;
    }

    /// One-line descriptions of the stored dynamic settings that are not applied as written;
    /// normally empty.
    public List<String> problems() {
        return problems;
    }

    /// Returns the warnings about dynamic settings, one line each: the [#problems], and updates
    /// that have no effect on this node.
    public List<String> dynamicWarnings() {
        return Stream.concat(problems.stream(), IneffectiveChanges.of(this).stream()).toList();
    }

    /// The raw values after applying precedence, including unknown names and excluding built-in
    /// defaults.
    public Map<String, String> effective() {
        return effective;
    }

    private static Map<String, String> withNodeId(Map<String, String> properties) {
        Map<String, String> copy = new TreeMap<>(properties);
        String nodeId = copy.get(NodeSettings.NODE_ID.name());
        String brokerId = copy.get(NodeSettings.BROKER_ID.name());
        if (nodeId == null && brokerId != null) {
            copy.put(NodeSettings.NODE_ID.name(), brokerId);
        } else if (nodeId != null && brokerId == null) {
            copy.put(NodeSettings.BROKER_ID.name(), nodeId);
        }
        return Collections.unmodifiableMap(copy);
    }

    private static Map<String, String> layered(
            Map<String, String> file,
            Map<String, String> clusterDefaults,
            Map<String, String> brokerOverrides) {
        Map<String, String> result = new TreeMap<>(file);
        for (Map<String, String> layer : List.of(clusterDefaults, brokerOverrides)) {
            // log.roll.hours in a layer of higher precedence overrides log.roll.ms in a lower one.
            layer.forEach((name, value) -> {
                BrokerSynonyms.of(name).forEach(result::remove);
                result.put(name, value);
            });
        }
        if (!clusterDefaults.isEmpty() || !brokerOverrides.isEmpty()) {
            GroupChecks.clamp(result);
        }
        return Collections.unmodifiableMap(result);
    }

    private static Map<String, Object> parsed(Map<String, String> raw) {
        Map<String, Object> values = new HashMap<>();
        Collection<Setting<?>> rows = new ArrayList<>(Settings.of(Scope.BROKER).values());
        rows.addAll(Settings.of(Scope.BROKER_AT_RUN_TIME).values());
        for (Setting<?> setting : rows) {
            String text = raw.get(setting.name());
            if (text != null) {
                values.put(setting.name(), requireValue(setting, text));
            } else if (setting.isRequired()) {
                throw new InvalidSettingException(
                        "Missing configuration "
                                + setting
                                + ": must be "
                                + setting.validValues()
                                + " ("
                                + setting.doc()
                                + ")");
            }
        }
        return Collections.unmodifiableMap(values);
    }

    private static Object requireValue(Setting<?> setting, String text) {
        Object value = setting.parse(text);
        if (value == null) {
            throw new InvalidSettingException(setting.invalidValueMessage(text));
        }
        return value;
    }
}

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
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.config.table.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of one node: what its properties file says, what was changed at run time for it or
/// for all brokers, and the values that result. Immutable; a change at run time makes a new one.
///
/// Which value wins: this broker's own at run time, then the cluster default at run time, then the
/// file, then the built-in default. Source: Kafka DynamicBrokerConfig.
public final class BrokerConfig {
    private final Map<String, String> file;
    private final Map<String, String> clusterDefaults;
    private final Map<String, String> ownOverrides;
    private final Map<String, String> effective;
    private final Map<String, Object> values;
    private final List<Voter> voters;
    private final ListenerPlan listeners;
    private final Consumer<BrokerConfig> judge;
    private final List<String> problems;
    private final DynamicVariables variables;

    private BrokerConfig(
            Map<String, String> file,
            Map<String, String> clusterDefaults,
            Map<String, String> ownOverrides,
            List<String> problems,
            Consumer<BrokerConfig> judge,
            DynamicVariables variables) {
        this.variables = variables;
        this.file = file;
        this.clusterDefaults = Map.copyOf(clusterDefaults);
        this.ownOverrides = Map.copyOf(ownOverrides);
        this.effective =
                layered(file, variables.apply(clusterDefaults), variables.apply(ownOverrides));
        this.values = parsed(effective);
        this.voters = Voter.parseAll(get(QuorumSettings.CONTROLLER_QUORUM_VOTERS));
        this.listeners = ListenerPlan.of(this);
        this.problems = List.copyOf(problems);
        this.judge = judge;
    }

    /// Parses and checks the properties of a node as its file and command line give them.
    ///
    /// @param properties raw values by name, providers already filled in
    /// @throws InvalidSettingException when the node cannot start with them, with one line that
    ///   names the setting, its value and what is allowed
    public static BrokerConfig of(Map<String, String> properties) {
        BrokerConfig config = ofTool(properties);
        Protection.check(config);
        return config;
    }

    /// Parses and checks properties for a tool that serves nothing: what protects data or access is
    /// no matter to it.
    ///
    /// @throws InvalidSettingException as [#of] does
    public static BrokerConfig ofTool(Map<String, String> properties) {
        var config =
                new BrokerConfig(
                        withNodeId(properties),
                        Map.of(),
                        Map.of(),
                        List.of(),
                        _ -> {},
                        DynamicVariables.NONE);
        CrossChecks.check(config);
        GroupChecks.check(config);
        return config;
    }

    /// The same settings, and those that are made of them, with somebody who knows what the running
    /// node can take over.
    ///
    /// @param asked throws an [InvalidSettingException] for settings that it cannot
    public BrokerConfig judgedBy(Consumer<BrokerConfig> asked) {
        return new BrokerConfig(file, clusterDefaults, ownOverrides, problems, asked, variables);
    }

    /// The same settings, and those derived from them, with the means to resolve variables in
    /// values that are set at run time. Call it before [#withDynamic].
    ///
    /// @param environment variables of the process, for the provider that reads them
    /// @param plugins creates the config providers that are not built in
    public BrokerConfig withProviders(
            Map<String, String> environment, ValueSource.Factory plugins) {
        return new BrokerConfig(
                file,
                clusterDefaults,
                ownOverrides,
                problems,
                judge,
                DynamicVariables.of(environment, plugins));
    }

    /// The message, or a substitute if it may reveal the value of a variable in a dynamic setting.
    public String redact(String message) {
        return variables.redact(message);
    }

    /// The values of the variables in [#clusterDefaults] and [#ownOverrides].
    public DynamicVariables variables() {
        return variables;
    }

    /// Asks whether the running node can take over `wanted`.
    ///
    /// @throws InvalidSettingException when it cannot
    public void judge(BrokerConfig wanted) {
        judge.accept(wanted);
    }

    /// The same file with what the cluster's metadata stores at run time. Entries that are not to
    /// be changed at run time are left out, and so is what does not fit the rest; see
    /// [DynamicRules] and [#problems]. Variables are resolved again, which may block.
    ///
    /// @param clusterDefaults what is set for all brokers
    /// @param ownOverrides what is set for this one
    public BrokerConfig withDynamic(
            Map<String, String> clusterDefaults, Map<String, String> ownOverrides) {
        List<String> found = new ArrayList<>();
        DynamicVariables resolved =
                variables.resolve(
                        file,
                        clusterDefaults,
                        ownOverrides,
                        (name, reason) -> found.add(DynamicVariables.failure(name, reason)));
        return withDynamic(clusterDefaults, ownOverrides, resolved, found);
    }

    /// The same with variables that are already resolved.
    ///
    /// @param found receives the problems
    public BrokerConfig withDynamic(
            Map<String, String> clusterDefaults,
            Map<String, String> ownOverrides,
            DynamicVariables resolved,
            List<String> found) {
        Map<String, String> forAll = DynamicRules.usable(clusterDefaults, false, resolved, found);
        Map<String, String> forThis = DynamicRules.usable(ownOverrides, true, resolved, found);
        try {
            return checkedWith(forAll, forThis, resolved, found);
        } catch (InvalidSettingException _) {
            return fitting(forAll, forThis, resolved, found);
        }
    }

    /// What is set at run time without the entries that do not fit: one of them must not take the
    /// others with it, since without a retention that was set for all brokers records could go.
    private BrokerConfig fitting(
            Map<String, String> forAll,
            Map<String, String> forThis,
            DynamicVariables resolved,
            List<String> found) {
        record Entry(Map<String, String> layer, String name, String value) {}
        Map<String, String> fittingAll = new TreeMap<>();
        Map<String, String> fittingThis = new TreeMap<>();
        List<Entry> left = new ArrayList<>();
        forAll.forEach((name, value) -> left.add(new Entry(fittingAll, name, value)));
        forThis.forEach((name, value) -> left.add(new Entry(fittingThis, name, value)));
        List<String> misfits = new ArrayList<>();
        boolean progress = true;
        // More than once, since some fit only beside another.
        while (progress) {
            misfits.clear();
            progress =
                    left.removeIf(entry -> {
                        entry.layer().put(entry.name(), entry.value());
                        try {
                            checkedWith(fittingAll, fittingThis, resolved);
                            return true;
                        } catch (InvalidSettingException e) {
                            entry.layer().remove(entry.name());
                            misfits.add(entry.name() + " is ignored: " + resolved.redact(e.line()));
                            return false;
                        }
                    });
        }
        found.addAll(misfits);
        return checkedWith(fittingAll, fittingThis, resolved, found);
    }

    /// The same file with these changes at run time, all of them.
    ///
    /// @throws InvalidSettingException when the values do not fit together
    public BrokerConfig checkedWith(
            Map<String, String> clusterDefaults,
            Map<String, String> ownOverrides,
            DynamicVariables resolved) {
        return checkedWith(clusterDefaults, ownOverrides, resolved, List.of());
    }

    private BrokerConfig checkedWith(
            Map<String, String> clusterDefaults,
            Map<String, String> ownOverrides,
            DynamicVariables resolved,
            List<String> problems) {
        var config =
                new BrokerConfig(file, clusterDefaults, ownOverrides, problems, judge, resolved);
        CrossChecks.check(config);
        GroupChecks.check(config);
        return config;
    }

    /// The value of a broker setting; null only where the setting's type says so.
    @SuppressWarnings({"unchecked", "NullAway"}) // parsed() stores what the setting itself made
    public <T extends @Nullable Object> T get(Setting<T> setting) {
        Object value = values.get(setting.name());
        return value == null ? setting.defaultValue() : (T) value;
    }

    /// The value of a broker setting for one listener: `listener.name.<listener>.<setting>` where
    /// it is given.
    ///
    /// @param listener name of the listener in any case
    public <T extends @Nullable Object> T getForListener(String listener, Setting<T> setting) {
        String text = effective.get(ofListener(listener, setting));
        return text == null ? get(setting) : setting.parse(text);
    }

    /// Whether a custom `principal.builder.class` names the clients of a listener.
    public boolean hasOwnPrincipals(String listener) {
        return !getForListener(listener, SecuritySettings.PRINCIPAL_BUILDER_CLASS)
                .equals(SecuritySettings.PRINCIPAL_BUILDER_CLASS.defaultValue());
    }

    /// The value of a broker setting that is given for one mechanism of a listener,
    /// `listener.name.<listener>.<mechanism>.<setting>`; null where none is.
    ///
    /// @param listener name of the listener in any case
    /// @param mechanism name of the SASL mechanism in any case
    public <T extends @Nullable Object> @Nullable T getForMechanism(
            String listener, String mechanism, Setting<T> setting) {
        String text = effective.get(ofMechanism(listener, mechanism, setting));
        return text == null ? null : setting.parse(text);
    }

    /// Whether a listener has a value of its own.
    public boolean isSetForListener(String listener, Setting<?> setting) {
        return effective.containsKey(ofListener(listener, setting));
    }

    /// The name under which the value is given that holds for a listener.
    public String nameForListener(String listener, Setting<?> setting) {
        return isSetForListener(listener, setting) ? ofListener(listener, setting) : setting.name();
    }

    /// What the names of all settings begin with that are given for one listener.
    static String listenerPrefix(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    static String ofListener(String listener, Setting<?> setting) {
        return listenerPrefix(listener) + setting.name();
    }

    /// The name under which [#getForMechanism] finds a value.
    public static String ofMechanism(String listener, String mechanism, Setting<?> setting) {
        return listenerPrefix(listener) + mechanism.toLowerCase(Locale.ROOT) + "." + setting.name();
    }

    /// Whether a value is given anywhere, be it equal to the default.
    public boolean isSet(Setting<?> setting) {
        return effective.containsKey(setting.name());
    }

    /// Number of this node, at least 0.
    public int nodeId() {
        return get(NodeSettings.NODE_ID);
    }

    /// What this node is; never empty.
    public Set<NodeRole> roles() {
        Set<NodeRole> roles = EnumSet.noneOf(NodeRole.class);
        for (String role : get(NodeSettings.PROCESS_ROLES)) {
            roles.add(NodeRole.valueOf(role.toUpperCase(Locale.ROOT)));
        }
        return roles;
    }

    /// Whether this node is a broker, alone or besides being a controller.
    public boolean isBroker() {
        return roles().contains(NodeRole.BROKER);
    }

    /// Whether this node is a controller, alone or besides being a broker.
    public boolean isController() {
        return roles().contains(NodeRole.CONTROLLER);
    }

    /// Addresses that are bound and advertised.
    public ListenerPlan listeners() {
        return listeners;
    }

    /// The listeners that this node binds: those of the roles that it has.
    public List<Listener> servedListeners() {
        return listeners().bound().stream()
                .filter(each -> listeners().isController(each) ? isController() : isBroker())
                .toList();
    }

    /// The fixed voters of `controller.quorum.voters`, one for each id; empty where the voters are
    /// found in the metadata log.
    public List<Voter> voters() {
        return voters;
    }

    /// The controllers of `controller.quorum.bootstrap.servers`.
    public List<HostPort> bootstrapControllers() {
        return get(QuorumSettings.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS).stream()
                .flatMap(entry -> HostPort.parse(entry).stream())
                .toList();
    }

    /// Directories of the logs, as written in the properties; at least one.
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

    /// Directory of the metadata log: `metadata.log.dir`, or the first log directory.
    public Path metadataLogDir() {
        String dir = get(QuorumSettings.METADATA_LOG_DIR);
        return dir == null
                ? logDirs().getFirst()
                : LocalPath.of(dir, "configuration " + QuorumSettings.METADATA_LOG_DIR.name());
    }

    /// Log directories that get no new replicas.
    public List<Path> cordonedLogDirs() {
        List<String> cordoned = get(LogSettings.CORDONED_LOG_DIRS);
        return cordoned.contains(CrossChecks.ALL_DIRS)
                ? logDirs()
                : paths(cordoned, LogSettings.CORDONED_LOG_DIRS);
    }

    /// Limits of `max.connections.per.ip.overrides`: connections by host or address.
    public Map<String, Integer> maxConnectionsPerIpOverrides() {
        return CrossChecks.ipOverrides(get(NetworkSettings.MAX_CONNECTIONS_PER_IP_OVERRIDES));
    }

    /// What people should know about these settings at the start, each entry one line: unknown
    /// settings with what may have been meant, settings that are known and not acted upon yet,
    /// settings that do not fit the role, values that do something unexpected.
    public List<String> startWarnings() {
        return Stream.concat(StartWarnings.of(this).stream(), ValueWarnings.of(this).stream())
                .toList();
    }

    List<String> logDirNames() {
        List<String> dirs = get(LogSettings.LOG_DIRS);
        return dirs == null ? get(LogSettings.LOG_DIR) : dirs;
    }

    /// Raw values of the properties file, with `node.id` and `broker.id` standing for each other.
    public Map<String, String> fileValues() {
        return file;
    }

    /// Raw values set at run time for all brokers, with their variables unresolved.
    public Map<String, String> clusterDefaults() {
        return clusterDefaults;
    }

    /// Raw values set at run time for this broker, with their variables unresolved.
    public Map<String, String> ownOverrides() {
        return ownOverrides;
    }

    /// Lines for people about what is stored at run time and not used as it says; empty as a rule.
    public List<String> problems() {
        return problems;
    }

    /// What people should know about settings that were changed at run time, each entry one line:
    /// the [#problems], and changes that do nothing on this node.
    public List<String> runTimeWarnings() {
        return Stream.concat(problems.stream(), IdleChanges.of(this).stream()).toList();
    }

    /// Raw values that win, unknown names among them; without those that only a default gives.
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
            Map<String, String> ownOverrides) {
        Map<String, String> result = new TreeMap<>(file);
        for (Map<String, String> layer : List.of(clusterDefaults, ownOverrides)) {
            // A stronger layer's log.roll.hours beats a weaker layer's log.roll.ms.
            layer.forEach((name, value) -> {
                BrokerSynonyms.of(name).forEach(result::remove);
                result.put(name, value);
            });
        }
        if (!clusterDefaults.isEmpty() || !ownOverrides.isEmpty()) {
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
                                + setting.allowed()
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
            throw new InvalidSettingException(setting.refusal(text));
        }
        return value;
    }
}

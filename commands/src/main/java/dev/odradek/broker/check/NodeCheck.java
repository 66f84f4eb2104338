package dev.odradek.broker.check;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.JdkFlaws;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.net.NettySettings;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.PluginGuard;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.raft.core.VoterSet;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The main class of the [CheckProcess], which has the JVM options and the class path of the node.
/// It lists the checks in order.
public final class NodeCheck {
    static {
        NodeLog.install();
        NettySettings.apply();
    }

    private static final long TIMEOUT_MINUTES = 10;

    private final CheckCommand command;
    private final Findings findings;
    private final Plugins plugins = new Plugins();
    private final Rehearsal rehearsal;

    private NodeCheck(CheckCommand command, Findings findings, Rehearsal rehearsal) {
        this.command = command;
        this.findings = findings;
        this.rehearsal = rehearsal;
    }

    /// Writes the findings to standard output, for [CheckProcess].
    ///
    /// @param args see [CheckCommand#USAGE]
    @SuppressWarnings("SystemOut") // read by the parent process
    public static void main(String[] args) {
        var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        // A plug-in may have left a line unfinished.
        Consumer<String> parent = line -> out.print("\n" + line + "\n");
        var findings = new Findings(each -> parent.accept(CheckProcess.FINDING + each.encode()));
        // Halting skips the shutdown hooks of plug-ins, and stops the threads that they left.
        Runnable finish =
                () -> {
                    parent.accept(CheckProcess.FINISHED);
                    Runtime.getRuntime().halt(0);
                };
        parent.accept(CheckProcess.STARTED);
        try {
            PluginGuard.enable();
            findings.hideSecrets(
                    System.getProperties().stringPropertyNames().stream()
                            .collect(
                                    Collectors.toMap(
                                            name -> name, name -> System.getProperty(name, ""))));
            Clock clock = Clock.system();
            // A failed task matters only if it keeps the node from starting, which is reported.
            Tasks tasks = new ThreadTasks(clock, (_, _) -> {});
            tasks.queue("timeout", 1)
                    .schedule(
                            TimeUnit.MINUTES.toMillis(TIMEOUT_MINUTES),
                            () -> {
                                findings.problem(
                                        Area.JVM,
                                        "The check did not finish within "
                                                + TIMEOUT_MINUTES
                                                + " minutes; look for a plug-in or a disk that hangs");
                                finish.run();
                            });
            var rehearsal = new Rehearsal(clock, tasks, new SecureRandom());
            new NodeCheck(CheckCommand.parse(List.of(args)), findings, rehearsal).run();
        } catch (RuntimeException | Error e) {
            findings.problem(Area.JVM, e);
        } finally {
            finish.run();
        }
    }

    private void run() {
        JdkFlaws.outdated().ifPresent(warning -> findings.warning(Area.JVM, warning));
        checkLogging();
        CheckedSettings settings = SettingsCheck.run(command, plugins, findings);
        if (settings == null) {
            findings.unchecked(Area.SETTINGS, "Everything that depends on the settings");
            return;
        }
        BrokerConfig config = settings.config();
        var start = new StartCheck(settings, rehearsal, findings);
        if (settings.hasSubstituteLayout()) {
            start.checkWithoutDirectories();
            findings.unchecked(
                    Area.SETTINGS,
                    "Listeners, their security, directories and the cluster, because the settings"
                            + " that define them are invalid");
        } else {
            checkNode(config, start);
        }
        new RemoteStoreCheck(rehearsal.environment(), findings).run(config, plugins);
        List<String> ignored = config.ignoredSettingWarnings();
        for (String warning : config.startupWarnings()) {
            findings.add(
                    ignored.contains(warning) ? Kind.NO_EFFECT : Kind.WARNING,
                    Area.SETTINGS,
                    warning);
        }
        Differences.report(config, findings);
    }

    /// No logging configuration prevents a start. A custom one is not loaded, because log4j would
    /// open and roll the files of the running node.
    private void checkLogging() {
        List<String> warnings = new ArrayList<>();
        String custom = NodeLog.customConfiguration(warnings);
        warnings.forEach(warning -> findings.warning(Area.JVM, warning));
        if (custom != null) {
            findings.unchecked(
                    Area.JVM,
                    "The logging configuration "
                            + custom
                            + ", because loading it would open its files. If it is invalid, the node"
                            + " starts with the default configuration");
        }
        // A plug-in that calls log4j directly would load even the default configuration. With an
        // empty file of unknown format, log4j writes to the console.
        System.setProperty("log4j2.configurationFile", "/dev/null");
        System.setProperty("log4j.configurationFile", "/dev/null");
        System.clearProperty("log4j.configuration");
    }

    private void checkNode(BrokerConfig config, StartCheck start) {
        var host = HostProcesses.read(NodeDirectories.of(config), command.file());
        var storage = new StorageCheck(config, host, findings);
        NodeDirectories directories = storage.checkDirectories(command.file());
        new PortCheck(host, findings).run(config, AgentPort.ofThisProcess());
        Rehearsal.Result result = null;
        if (findings.hasProblem(Area.STORAGE)) {
            start.checkWithoutDirectories();
        } else {
            result = start.check();
        }
        storage.checkLocks();
        ClusterImage image = checkMetadata(config, storage, host);
        if (image == null) {
            new Kafka3Check(config, ClusterImage.EMPTY, findings).run();
        }
        if (image == null || result == null || result.failure() != null) {
            findings.unchecked(
                    Area.CLUSTER, "Joining the cluster, because the node does not start");
        } else {
            if (!result.started()) {
                checkJoining(start.config(), directories, result.voters(), image, host);
            }
            if (config.isBroker() && !MirrorSupportCheck.mirrors(image).isEmpty()) {
                checkMirrorSupport(start.config(), directories.requireClusterId(), image);
            }
        }
        checkCluster(config, directories.clusterId(), host);
    }

    /// @return the node's copy of the metadata, or null if it cannot be read
    private @Nullable ClusterImage checkMetadata(
            BrokerConfig config, StorageCheck storage, HostProcesses host) {
        if (findings.hasProblem(Area.STORAGE)) {
            findings.unchecked(
                    Area.STORAGE,
                    "The rest of the directories' content, because of their problems");
            return null;
        }
        ClusterImage image = storage.checkMetadata(rehearsal);
        if (image != null) {
            BrokerConfig dynamic =
                    checkStoredSettings(
                            config,
                            host,
                            new ClusterClient.StoredSettings(
                                    image.configs().of(ConfigResource.ALL_BROKERS),
                                    image.configs().of(ConfigResource.broker(config.nodeId()))));
            new Kafka3Check(dynamic, image, findings).run();
        }
        return image;
    }

    private void checkJoining(
            BrokerConfig config,
            NodeDirectories directories,
            VoterSet voters,
            ClusterImage image,
            HostProcesses host) {
        String clusterId = directories.requireClusterId();
        try (PeerProbe probe = rehearsal.openProbe(config, clusterId, plugins)) {
            PeerAddress leader =
                    new QuorumCheck(config, clusterId, voters, probe)
                            .run(command.hasCluster(), findings);
            if (leader == null) {
                findings.unchecked(
                        Area.CLUSTER, "The node's registration, which needs the active controller");
            } else if (config.isBroker()) {
                boolean isRunningHere =
                        !(host.lockHolder(config.metadataLogDir())
                                instanceof HostProcesses.Holder.None);
                new RegistrationCheck(config, directories, image, probe, findings)
                        .run(leader, isRunningHere);
            }
        } catch (BindFailedException | InvalidSettingException e) {
            findings.problem(Area.NETWORK, e);
        }
    }

    /// Stored settings never prevent a start. The node ignores those that it cannot apply.
    ///
    /// @return the settings that result
    private BrokerConfig checkStoredSettings(
            BrokerConfig config, HostProcesses host, ClusterClient.StoredSettings stored) {
        findings.hideSecrets(stored.forAll());
        findings.hideSecrets(stored.forNode());
        BrokerConfig dynamic =
                config.withProviders(System.getenv(), plugins::valueSource)
                        .withDynamic(stored.forAll(), stored.forNode());
        for (String warning : dynamic.dynamicWarnings()) {
            findings.add(Kind.NO_EFFECT, Area.CLUSTER, "Stored in the cluster: " + warning);
        }
        if (!dynamic.servedListeners().equals(config.servedListeners())) {
            new PortCheck(host, findings).checkStored(dynamic);
        }
        try {
            plugins.check(dynamic);
        } catch (InvalidSettingException e) {
            findings.add(
                    Kind.NO_EFFECT,
                    Area.CLUSTER,
                    "Stored in the cluster: " + dynamic.redact(e.line()));
        }
        return dynamic;
    }

    private void checkMirrorSupport(BrokerConfig config, String clusterId, ClusterImage image) {
        try (PeerProbe probe = rehearsal.openProbe(config, clusterId, plugins)) {
            MirrorSupportCheck.of(image, probe, config.listeners().interBroker()).run(findings);
        } catch (BindFailedException | InvalidSettingException e) {
            findings.problem(Area.NETWORK, e);
        }
    }

    private void checkCluster(BrokerConfig config, @Nullable String clusterId, HostProcesses host) {
        if (!command.hasCluster()) {
            findings.unchecked(
                    Area.CLUSTER,
                    "The running cluster, and whether this node can be stopped now; add"
                            + " --bootstrap-server or --bootstrap-controller");
            return;
        }
        try (ClusterClient client = plugins.clusterClient(clientSettings())) {
            boolean viaController = command.bootstrap().containsKey(CheckCommand.CONTROLLERS);
            new ClusterCheck(config, client, viaController, findings)
                    .run(clusterId, stored -> checkStoredSettings(config, host, stored));
            if (RegistryListener.of(config) != null
                    && !viaController
                    && !findings.hasProblem(Area.CLUSTER)) {
                new RegistryCheck(config, client, findings)
                        .run(plugins.schemaFormats(new RealDisk()));
            }
        } catch (InvalidSettingException | ClusterClient.RequestFailedException e) {
            findings.problem(Area.CLUSTER, "Cannot connect to the cluster: " + e.getMessage());
        }
    }

    private Map<String, String> clientSettings() {
        Map<String, String> settings = new HashMap<>();
        Path file = command.commandConfig();
        if (file != null) {
            settings.putAll(ServerProperties.load(file));
            findings.hideSecrets(settings);
            settings.keySet().removeIf(name -> name.matches("bootstrap\\.(server|controller)s"));
        }
        settings.putAll(command.bootstrap());
        return settings;
    }
}

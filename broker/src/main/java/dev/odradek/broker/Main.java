package dev.odradek.broker;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.OpenFileLimit;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.console.ConsolePart;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.metrics.NodeMBeans;
import dev.odradek.broker.net.NettySettings;
import dev.odradek.broker.net.NetworkServer;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.broker.storage.StorageFormat;
import dev.odradek.wire.BuildVersions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a node from its command line, and runs until the node stops.
///
/// Exit status: 0 after `--version` and `--help`; 1 if startup fails, or if the metadata directory
/// or the last log directory fails; 143 after SIGTERM. Under systemd, see
/// [ServiceManager#exitStatus].
public final class Main {
    static {
        NodeLog.install();
        NettySettings.apply();
    }

    private static final Logger log = LoggerFactory.getLogger(Main.class);
    private static final BugLog bugs = new BugLog(log);
    private static final String VERSION =
            BuildVersions.ODRADEK + " (Apache Kafka " + BuildVersions.KAFKA + ")";
    private static final long CLOSE_TIMEOUT_MS = 30_000;

    /// The open file limit to assume if the system does not report one. This is the limit of a JVM
    /// on macOS.
    private static final long ASSUMED_FILE_LIMIT = 10_240;

    /// The maximum time to spend on the final log message after a storage failure. Logging may
    /// hang, because the failed disk may also hold the server log.
    private static final long FINAL_LOG_TIMEOUT_MS = 500;

    /// The system property that names a file whose deletion the start script waits for; see
    /// `bin/odradek-daemon.sh`.
    private static final String START_MARKER_PROPERTY = "odradek.start.marker";

    /// How often a starting node checks whether it is waiting for other nodes.
    private static final long QUORUM_CHECK_MS = 10_000;

    private static final ServiceManager systemd = new ServiceManager(System.getenv());

    /// Whether the shutdown hook is installed, which closes the logs when the process exits.
    private static volatile boolean closesOnExit;

    /// Whether the shutdown hook has started.
    private static volatile boolean stopping;

    private Main() {}

    /// @param args see [StartCommand#parse]
    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    public static void main(String[] args) {
        switch (StartCommand.parse(args)) {
            case StartCommand.FromFile(var file, var overrides) ->
                    start(file, overrides, (_, _) -> {});
            case StartCommand.Formatting(var clusterId, var file, var overrides) ->
                    start(
                            file,
                            overrides,
                            (format, config) -> format.forCluster(config, clusterId));
            case StartCommand.QuickStart(var directory, var overrides) ->
                    start(
                            _ -> QuickStart.properties(directory, overrides),
                            "",
                            StorageFormat::quickStart);
            case StartCommand.Version _ -> System.out.println(BuildVersions.KAFKA);
            case StartCommand.Help _ -> System.out.println(StartCommand.USAGE);
            case StartCommand.Invalid(var line) -> {
                NodeLog.toStandardOutput();
                fail(new StartFailure(line, null, true));
            }
        }
    }

    /// Supplies the raw settings.
    interface PropertiesSource {
        Map<String, String> read(Plugins plugins);
    }

    /// Formats the directories, if necessary, before they are opened.
    interface InitialFormat {
        void run(StorageFormat format, BrokerConfig config) throws IOException;
    }

    private static void start(Path file, List<String> overrides, InitialFormat initialFormat) {
        start(
                plugins ->
                        ServerProperties.read(
                                file, overrides, System.getenv(), plugins::valueSource),
                Installation.formatCommand(file),
                initialFormat);
    }

    /// Starts the node. Any startup failure exits the process, so that no partly started node is
    /// left running.
    static void start(
            PropertiesSource properties, String formatCommand, InitialFormat initialFormat) {
        var plugins = new Plugins();
        try {
            List<String> warnings = NodeLog.open(plugins::log, Clock.system());
            run(
                    BrokerConfig.of(properties.read(plugins)),
                    plugins,
                    formatCommand,
                    initialFormat,
                    warnings);
        } catch (IOException | BindFailedException | RuntimeException | Error e) {
            fail(StartFailure.of(e));
        }
    }

    private static void run(
            BrokerConfig config,
            Plugins plugins,
            String formatCommand,
            InitialFormat initialFormat,
            List<String> logWarnings)
            throws IOException, BindFailedException {
        var disk = new RealDisk();
        var clock = Clock.system();
        var quiet = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        initialFormat.run(new StorageFormat(disk, clock, quiet), config);
        NodeDirectories directories = NodeDirectories.open(disk, config, formatCommand);
        var environment =
                new NodeEnvironment(
                        clock,
                        new ThreadTasks(clock, Main::onBug),
                        new HandleCache(
                                DirectoryStalls.watched(disk, config),
                                config.openFilesMax().orElseGet(Main::defaultOpenFilesMax)),
                        new SecureRandom());
        var server =
                Server.open(
                        config,
                        environment,
                        NetworkServer::open,
                        plugins,
                        directories,
                        Main::onStorageLost);
        NodeMBeans.publish(server.metrics());
        // Warnings are logged only now, so that a failed startup prints a single line.
        fromLauncher("ODRADEK_STARTUP_INFO").ifPresent(log::info);
        fromLauncher("ODRADEK_STARTUP_WARNING").ifPresent(log::warn);
        JdkFlaws.exposure().ifPresent(log::warn);
        logWarnings.forEach(log::warn);
        config.startupWarnings().forEach(log::warn);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "shutdown"));
        releaseStartScript(disk);
        closesOnExit = true;
        CompletableFuture<Void> started = server.start();
        if (systemd.isWaiting()) {
            systemd.status("Joining the cluster");
            try (TaskQueue timer = environment.tasks().queue("systemd", 1)) {
                watchQuorum(server, started, timer);
                started.join();
            }
        }
        started.join();
        systemd.ready("Serving on " + server.clientAddress());
        KafkaStartupLines.log(config, server, clock.wallMs());
        // Scripts written for earlier releases may match this whole line.
        log.info("Kafka Server started");
        log.info(
                "Ready on {}: Odradek {}, commit {}, started in {} ms; try: {}{}",
                server.clientAddress(),
                VERSION,
                BuildCommit.ID,
                clock.wallMs() - ManagementFactory.getRuntimeMXBean().getStartTime(),
                exampleCommand(config, server.clientAddress()),
                consoleLink(config));
    }

    /// Returns a line that the container image's scripts want logged.
    private static Optional<String> fromLauncher(String variable) {
        return Optional.ofNullable(System.getenv(variable)).filter(line -> !line.isEmpty());
    }

    /// Lets `kafka-server-start.sh -daemon` return, now that the node holds its directories and
    /// ports. The script must not wait longer, because the rest of the quorum may only be started
    /// after it returns.
    private static void releaseStartScript(RealDisk disk) {
        String marker = System.getProperty(START_MARKER_PROPERTY);
        if (marker == null) {
            return;
        }
        try {
            disk.delete(Path.of(marker));
        } catch (IOException e) {
            log.warn(
                    "Failed to delete the startup marker {}, so kafka-server-start.sh -daemon"
                            + " will wait for its timeout. The node is not affected: {}",
                    marker,
                    e.toString());
        }
    }

    /// Lets `systemctl start` return if there is no active controller, because the rest of the
    /// quorum may only be started after it returns.
    private static void watchQuorum(
            Server server, CompletableFuture<Void> started, TaskQueue timer) {
        timer.schedule(
                QUORUM_CHECK_MS,
                () -> {
                    if (started.isDone()) {
                        return;
                    }
                    if (server.hasLostController()) {
                        systemd.ready("Not serving yet: waiting for a majority of the controllers");
                    } else {
                        watchQuorum(server, started, timer);
                    }
                });
    }

    /// Returns a limit on open segment files that leaves enough file descriptors for sockets.
    private static int defaultOpenFilesMax() {
        return OpenFileLimit.cachedFilesMax(
                OpenFileLimit.ofThisProcess().orElse(ASSUMED_FILE_LIMIT),
                Runtime.getRuntime().maxMemory());
    }

    /// Returns the console link for the startup message, or an empty string if the port is not
    /// known yet. In that case the link is logged when the port is bound.
    private static String consoleLink(BrokerConfig config) {
        return config.isBroker() && config.get(OwnSettings.HTTP_PORT) > 0
                ? "; console: " + ConsolePart.url(config, config.get(OwnSettings.HTTP_PORT)) + "/"
                : "";
    }

    private static String exampleCommand(BrokerConfig config, String address) {
        return config.isBroker()
                ? "bin/kafka-topics.sh --bootstrap-server " + address + " --create --topic first"
                : "bin/kafka-metadata-quorum.sh --bootstrap-controller "
                        + address
                        + " describe --status";
    }

    private static void stop(Server server) {
        stopping = true;
        try {
            log.info("Stopping");
            server.controlledShutdown().join();
            server.close();
            log.info("Stopped");
        } finally {
            NodeLog.close();
        }
    }

    /// Reports an exception that a task should have handled. This is a bug, so the stack trace is
    /// logged.
    private static void onBug(String queue, Throwable failure) {
        bugs.report("running a task on " + queue, failure);
    }

    /// Halts the process immediately, so that nothing more is acknowledged. Without its metadata
    /// directory the node can neither vote nor persist state, and without a log directory it cannot
    /// serve clients.
    private static void onStorageLost(Throwable failure) {
        haltAfter(FINAL_LOG_TIMEOUT_MS);
        try {
            log.error(
                    "Shutting down immediately after a fatal storage error: {}",
                    failure.getMessage());
            NodeLog.close();
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    /// Exits through [#stop], which closes the logs so that the next startup does not have to
    /// recover them.
    private static void exitCleanly(int status) {
        haltAfter(CLOSE_TIMEOUT_MS);
        System.exit(status);
    }

    /// Halts the JVM after `ms`, in case something prevents the process from exiting normally.
    private static void haltAfter(long ms) {
        new ThreadTasks(Clock.system(), Main::onBug)
                .queue("exit", 1)
                .schedule(ms, () -> Runtime.getRuntime().halt(1));
    }

    private static void fail(StartFailure failure) {
        String line = systemd.explain(failure.line());
        if (stopping) {
            // A signal interrupted the startup. Halting would cut the clean shutdown short.
            log.debug(line, failure.bug());
            return;
        }
        int status = systemd.exitStatus(failure);
        try {
            log.error(line, failure.bug());
            systemd.status(line);
            if (closesOnExit) {
                exitCleanly(status);
            }
            NodeLog.close();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }
}

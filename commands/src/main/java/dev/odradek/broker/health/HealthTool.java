package dev.odradek.broker.health;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.net.ClientNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.plugin.Plugins;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import net.sourceforge.argparse4j.ArgumentParsers;
import net.sourceforge.argparse4j.impl.Arguments;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.inf.Namespace;
import net.sourceforge.argparse4j.internal.HelpScreenException;

/// The main class of `odradek-health.sh`.
public final class HealthTool {
    static {
        NodeLog.install();
    }

    private static final int TIMEOUT_MS = 15_000;
    private static final Path PACKAGE_LOGS = Path.of("/var/log/odradek");

    private HealthTool() {}

    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    public static void main(String[] args) {
        // The report has the reason for each failed request.
        NodeLog.toReceiver((_, _) -> {});
        System.exit(run(List.of(args), System.out, System.err));
    }

    /// @return the exit status
    static int run(List<String> args, PrintStream out, PrintStream err) {
        ArgumentParser parser = parser();
        try {
            return check(parser.parseArgs(args.toArray(String[]::new)), out, err);
        } catch (HelpScreenException _) {
            // The parser has already printed the help.
            return 0;
        } catch (ArgumentParserException e) {
            err.print(parser.formatUsage());
            err.println(e.getMessage());
        } catch (InvalidSettingException e) {
            err.println(e.line());
        } catch (IOException e) {
            err.println("Failed to write the archive, which must be a new file: " + e);
        } catch (BindFailedException | RuntimeException | Error bug) {
            err.println(BugLog.message("checking the cluster"));
            bug.printStackTrace(err);
        }
        return HealthReport.Status.UNKNOWN.exitStatus;
    }

    private static ArgumentParser parser() {
        ArgumentParser parser =
                ArgumentParsers.newArgumentParser("odradek-health.sh")
                        .description(
                                "Prints the problems of a cluster with their runbooks, also without a quorum. See docs/reference/health.md")
                        .epilog("Exit status: 0 healthy, 1 warning, 2 critical, 3 unknown");
        parser.addArgument("--bootstrap-server")
                .required(true)
                .metavar("HOST:PORT,...")
                .help("some of the brokers");
        parser.addArgument("--command-config")
                .metavar("FILE")
                .help("the client settings for TLS and SASL");
        parser.addArgument("--json")
                .action(Arguments.storeTrue())
                .help("prints the report as JSON");
        parser.addArgument("--archive")
                .metavar("FILE")
                .help("also writes a ZIP file for a bug report, without secrets or records");
        parser.addArgument("--logs")
                .metavar("DIR")
                .help("the directory of this machine's log files, for the archive");
        return parser;
    }

    private static int check(Namespace options, PrintStream out, PrintStream err)
            throws BindFailedException, IOException {
        List<PeerAddress> bootstrap =
                ClientNetwork.addresses(
                        "--bootstrap-server", options.getString("bootstrap_server"));
        var plugins = new Plugins();
        Map<String, String> settings =
                options.getString("command_config") instanceof String file
                        ? ServerProperties.read(
                                Path.of(file), List.of(), System.getenv(), plugins::valueSource)
                        : Map.of();
        ClientSecurity.requireComplete(settings);
        Clock clock = Clock.system();
        var tasks = new ThreadTasks(clock, (_, bug) -> bug.printStackTrace(err));
        var environment =
                new NodeEnvironment(
                        clock, tasks, new HandleCache(new RealDisk(), 1), new SecureRandom());
        try (var network = new ClientNetwork(environment, plugins)) {
            var survey =
                    new ClusterSurvey(
                            new BrokerCalls(network.channels(settings), TIMEOUT_MS), bootstrap);
            HealthReport health = survey.run();
            out.println(
                    options.getBoolean("json")
                            ? health.json(UnaryOperator.identity()).toText()
                            : health.text());
            if (options.getString("archive") instanceof String archive) {
                Path logs = logs(options);
                List<String> entries =
                        new BugReport(survey, health, logs).writeTo(Path.of(archive));
                err.println("Wrote " + archive + " with " + String.join(", ", entries));
                if (entries.stream().noneMatch(name -> name.startsWith("logs/"))) {
                    err.println(
                            "There are no log files in "
                                    + logs
                                    + ". Run this on the affected node, or pass --logs");
                }
            }
            return health.status().exitStatus;
        }
    }

    private static Path logs(Namespace options) {
        if (options.getString("logs") instanceof String named) {
            return Path.of(named);
        }
        boolean isPackage = System.getenv("LOG_DIR") == null && Files.isDirectory(PACKAGE_LOGS);
        return isPackage ? PACKAGE_LOGS : Path.of(System.getProperty("kafka.logs.dir", "logs"));
    }
}

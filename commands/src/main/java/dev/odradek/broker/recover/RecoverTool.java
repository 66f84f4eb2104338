package dev.odradek.broker.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DryRunDisk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.metadata.StoredImage;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.broker.storage.StorageException;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LockFile;
import dev.odradek.log.node.LogDirectoryException;
import dev.odradek.metadata.MetadataReplayException;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.wire.codec.Uuid;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import net.sourceforge.argparse4j.ArgumentParsers;
import net.sourceforge.argparse4j.impl.Arguments;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.inf.Namespace;
import net.sourceforge.argparse4j.internal.HelpScreenException;

/// The main class of `odradek-recover.sh`.
public final class RecoverTool {
    static {
        NodeLog.install();
    }

    private static final int FAILED = 1;
    private static final int USAGE_ERROR = 2;
    private static final int CONNECT_TIMEOUT_MS = 3_000;
    private static final int OPEN_FILES_MAX = 200;

    private final Namespace options;
    private final BufferedReader in;
    private final PrintStream out;
    private final Clock clock = Clock.system();

    private RecoverTool(Namespace options, InputStream in, PrintStream out) {
        this.options = options;
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.out = out;
    }

    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    public static void main(String[] args) {
        // The plan has everything that the readers of the files would log.
        NodeLog.toReceiver((_, _) -> {});
        System.exit(run(List.of(args), System.in, System.out, System.err));
    }

    /// @return the exit status
    static int run(List<String> args, InputStream in, PrintStream out, PrintStream err) {
        ArgumentParser parser = parser();
        try {
            new RecoverTool(parser.parseArgs(args.toArray(String[]::new)), in, out).recover();
            return 0;
        } catch (HelpScreenException _) {
            // The parser has already printed the help.
            return 0;
        } catch (ArgumentParserException e) {
            err.print(parser.formatUsage());
            err.println(e.getMessage());
            return USAGE_ERROR;
        } catch (RefusalException
                | InvalidSettingException
                | StorageException
                | LogDirectoryException
                | MetadataFileException
                | MetadataReplayException e) {
            err.println(e.getMessage());
        } catch (IOException e) {
            err.println(
                    "Failed to use the metadata directory: "
                            + e
                            + ". Correct that, and run this again");
        } catch (RuntimeException | Error bug) {
            err.println(BugLog.message("recovering the quorum"));
            bug.printStackTrace(err);
        }
        return FAILED;
    }

    private static ArgumentParser parser() {
        ArgumentParser parser =
                ArgumentParsers.newArgumentParser("odradek-recover.sh")
                        .description(
                                "Makes a stopped controller the only voter after the majority of the quorum is lost for good, and gives the"
                                        + " partitions of lost brokers to the others. It shows what may be lost, and asks first."
                                        + " See docs/operating/runbook-recovery.md");
        parser.addArgument("properties").help("the node's server.properties");
        parser.addArgument("--lost-brokers")
                .type(Integer.class)
                .nargs("*")
                .metavar("ID")
                .help(
                        "the brokers whose log directories are lost; without it, partitions may wait for the other voters");
        parser.addArgument("--dry-run").action(Arguments.storeTrue()).help("only prints the plan");
        parser.addArgument("--yes").action(Arguments.storeTrue()).help("does not ask");
        parser.addArgument("--skip-probe")
                .action(Arguments.storeTrue())
                .help("continues if another voter's address accepts connections, as a proxy may");
        return parser;
    }

    private void recover() throws IOException {
        Path file = Path.of(options.getString("properties"));
        BrokerConfig config =
                BrokerConfig.ofTool(
                        ServerProperties.read(
                                file, List.of(), System.getenv(), new Plugins()::valueSource));
        if (!config.isController()) {
            throw new RefusalException(
                    "Node %d is not a controller. Run this on a surviving controller",
                    config.nodeId());
        }
        Path directory = config.metadataLogDir();
        var disk = new RealDisk();
        Uuid directoryId = NodeDirectories.load(disk, List.of(directory)).requireId(directory);
        checkOwner(directory);
        try (var _ = LockFile.acquire(disk, directory, "metadata.log.dir")) {
            Recovery recovery = plan(config, directoryId);
            var report = new RecoveryReport(recovery, out);
            report.printPlan();
            if (options.getBoolean("dry_run")) {
                return;
            }
            recovery.otherVoters().forEach(this::checkIsDown);
            confirm();
            try (MetadataStore store = StoredImage.open(config, environment(disk))) {
                recovery.writeTo(store, clock.wallMs());
            }
            report.printNextSteps();
        }
    }

    /// The node could not write the files that root creates.
    private static void checkOwner(Path directory) throws IOException {
        String owner = Files.getOwner(directory.resolve(MetaProperties.FILE_NAME)).getName();
        if (System.getProperty("user.name").equals("root") && !owner.equals("root")) {
            throw new RefusalException(
                    "%s belongs to %2$s. Run this with: runuser -u %2$s --", directory, owner);
        }
    }

    private Recovery plan(BrokerConfig config, Uuid directoryId) throws IOException {
        List<Integer> named = options.getList("lost_brokers");
        try (MetadataStore store =
                StoredImage.open(config, environment(new DryRunDisk(_ -> false, _ -> false)))) {
            return Recovery.plan(
                    store, config, directoryId, named == null ? null : Set.copyOf(named));
        }
    }

    private NodeEnvironment environment(Disk disk) {
        return new NodeEnvironment(
                clock,
                new ThreadTasks(clock, (_, _) -> {}),
                new HandleCache(disk, OPEN_FILES_MAX),
                new SecureRandom());
    }

    /// The other voters could form a second cluster with the same ID.
    private void checkIsDown(VoterNode voter) {
        for (QuorumEndpoint endpoint : voter.endpoints()) {
            if (!options.getBoolean("skip_probe") && acceptsConnections(endpoint)) {
                throw new RefusalException(
                        "Nothing was changed, because controller %d accepts connections at %s. If a majority has its metadata, start it"
                                + " instead. Otherwise stop all controllers, and run this on the one whose --dry-run shows the highest"
                                + " epoch and offset",
                        voter.key().id(), endpoint.address());
            }
        }
    }

    private static boolean acceptsConnections(QuorumEndpoint endpoint) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void confirm() throws IOException {
        if (options.getBoolean("yes")) {
            return;
        }
        out.print("This cannot be undone. Type yes to continue: ");
        out.flush();
        if (!String.valueOf(in.readLine()).strip().equals("yes")) {
            throw new RefusalException("Nothing was changed");
        }
    }
}

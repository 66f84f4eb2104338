package dev.odradek.broker.mirror.cli;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.ClientSecurity;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.net.ClientNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.plugin.Plugins;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletionException;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.internal.HelpScreenException;

/// The main class of `odradek-mirror.sh`. It opens the clusters for a command.
public final class MirrorTool {
    static {
        NodeLog.install();
    }

    private static final int FAILED = 1;
    private static final int USAGE_ERROR = 2;

    private final MirrorOptions options;
    private final Output output;
    private final Clock clock = Clock.system();
    private final Plugins plugins = new Plugins();
    private final NodeEnvironment environment;
    private final ClientNetwork network;

    private MirrorTool(MirrorOptions options, Output output) throws BindFailedException {
        this.options = options;
        this.output = output;
        var tasks = new ThreadTasks(clock, (_, bug) -> bug.printStackTrace(output.err()));
        this.environment =
                new NodeEnvironment(
                        clock, tasks, new HandleCache(new RealDisk(), 1), new SecureRandom());
        this.network = new ClientNetwork(environment, plugins);
    }

    /// @param args see [MirrorOptions#parser]
    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    public static void main(String[] args) {
        ArgumentParser parser = MirrorOptions.parser();
        try {
            var options = new MirrorOptions(parser, args);
            System.exit(
                    execute(options, new Output(System.out, System.err, options.isJson()))
                            ? 0
                            : FAILED);
        } catch (HelpScreenException _) {
            // The parser has already printed the help.
        } catch (ArgumentParserException e) {
            System.err.println(e.getParser().formatUsage() + e.getMessage());
            System.exit(USAGE_ERROR);
        }
    }

    private static boolean execute(MirrorOptions options, Output output) {
        // Print log lines as warnings, because only the log has the reason for a failed handshake
        // or authentication.
        NodeLog.toReceiver((_, line) -> output.warning(line));
        try {
            return new MirrorTool(options, output).dispatch();
        } catch (BindFailedException | RuntimeException | Error e) {
            if ((e instanceof CompletionException ? e.getCause() : e) instanceof MirrorException) {
                output.error(MirrorException.reason(e));
            } else {
                output.error(BugLog.message("mirroring"));
                e.printStackTrace(output.err());
            }
            return false;
        }
    }

    private boolean dispatch() {
        BlockingCluster target = open(options.target(), false);
        if (options.isNow()) {
            return new StopCommand(null, target, output).run(options, clock);
        }
        BlockingCluster source = open(options.source(), true);
        return switch (options.command()) {
            case CHECK -> new MirrorCheck(source, target, options, output).run();
            case RUN ->
                    new MirrorCheck(source, target, options, output).run() && copy(source, target);
            case DESCRIBE ->
                    new DescribeCommand(source, target, clock, output)
                            .run(options.topics(), options.groups(), options.offsetsAgeMaxMs());
            case COMPARE -> new CompareCommand(source, target, options, clock, output).run();
            case ACLS -> new AclsCommand(source, target, output).run(options.isDryRun());
            case UNBLOCK_GROUPS ->
                    new UnblockCommand(source, target, clock, output).run(options.topics());
            case STOP -> new StopCommand(source, target, output).run(options, clock);
        };
    }

    private boolean copy(BlockingCluster source, BlockingCluster target) {
        var command = new RunCommand(source, target, options, environment);
        if (options.metrics() instanceof HostPort address) {
            command.serveMetrics(network.http(), address);
        }
        if (!options.isJson()) {
            NodeLog.toStandardOutput();
        }
        command.run(output);
        return true;
    }

    private BlockingCluster open(Path file, boolean isSource) {
        try {
            var settings =
                    ServerProperties.read(file, List.of(), System.getenv(), plugins::valueSource);
            var client = new ClientFile(file, settings);
            client.warnings().forEach(output::warning);
            var bootstrap = client.bootstrap();
            ClientSecurity.requireComplete(settings);
            PeerChannels channels = network.channels(settings);
            return new BlockingCluster(
                    isSource
                            ? RemoteCluster.source(channels, bootstrap, network.loop())
                            : RemoteCluster.target(channels, bootstrap, network.loop()),
                    file);
        } catch (InvalidSettingException e) {
            throw new MirrorException("Cannot use " + file + ". " + e.line());
        }
    }
}

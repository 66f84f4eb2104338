package dev.odradek.broker.restore;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.plugin.RestoreClient;
import java.io.PrintStream;
import java.util.List;
import net.sourceforge.argparse4j.inf.ArgumentParser;

/// The main class of `odradek-orphans.sh`. It connects to the cluster for an [OrphanCleanup].
public final class OrphansTool {
    static {
        NodeLog.install();
    }

    private OrphansTool() {}

    /// @param args see [OrphansOptions#parser]
    public static void main(String[] args) {
        ArgumentParser parser = OrphansOptions.parser();
        System.exit(
                ClusterCommand.run(
                        "searching for orphaned segments",
                        parser,
                        out -> run(OrphansOptions.parse(parser, List.of(args)), out)));
    }

    private static ExitStatus run(OrphansOptions options, PrintStream out) {
        try (RestoreClient client =
                ClusterCommand.connect(
                        options.bootstrapServers(), options.commandConfig(), new Plugins())) {
            return new OrphanCleanup(options, client, out, Clock.system()).run()
                    ? ExitStatus.SUCCEEDED
                    : ExitStatus.FAILED;
        }
    }
}

package dev.odradek.broker.restore;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.plugin.ClusterClient;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.broker.tier.store.StoreException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.TreeMap;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.internal.HelpScreenException;
import org.jspecify.annotations.Nullable;

/// The parts that the main classes of this package share: connecting, errors and the exit status.
final class ClusterCommand {
    @FunctionalInterface
    interface Body {
        ExitStatus run(PrintStream out) throws ArgumentParserException, StoreException;
    }

    private ClusterCommand() {}

    /// @param activity completes the message for a bug, such as "restoring topics"
    /// @return the exit status
    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    static int run(String activity, ArgumentParser parser, Body body) {
        // Failures surface as exceptions. The warnings of the clients would only repeat them.
        NodeLog.toReceiver((_, _) -> {});
        PrintStream err = System.err;
        try {
            return body.run(System.out).code;
        } catch (HelpScreenException _) {
            // The parser has already printed the help.
            return ExitStatus.SUCCEEDED.code;
        } catch (ArgumentParserException e) {
            err.print(parser.formatUsage());
            err.println(e.getMessage());
            return ExitStatus.USAGE_ERROR.code;
        } catch (InvalidSettingException e) {
            err.println(e.line());
        } catch (StoreException e) {
            err.println("Failed to read the bucket: " + e.getMessage());
        } catch (ClusterClient.RequestFailedException e) {
            err.println("Failed to use the cluster: " + e.getMessage());
        } catch (RuntimeException | Error bug) {
            err.println(BugLog.message(activity));
            bug.printStackTrace(err);
        }
        return ExitStatus.FAILED.code;
    }

    static RestoreClient connect(
            String bootstrapServers, @Nullable Path commandConfig, Plugins plugins) {
        var settings = new TreeMap<String, String>();
        if (commandConfig != null) {
            settings.putAll(ServerProperties.load(commandConfig));
        }
        settings.put("bootstrap.servers", bootstrapServers);
        return plugins.restoreClient(settings);
    }
}

package dev.odradek.broker.restore;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.broker.plugin.TierSelection;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStore;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.restore.BucketSurvey;
import dev.odradek.broker.tier.store.StoreException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import org.jspecify.annotations.Nullable;

/// The main class of `odradek-restore.sh`. It opens the bucket and the cluster for a [Restore].
public final class RestoreTool {
    static {
        NodeLog.install();
    }

    private static final int DOWNLOAD_THREADS = 32;

    private RestoreTool() {}

    /// @param args see [RestoreOptions#parser]
    public static void main(String[] args) {
        ArgumentParser parser = RestoreOptions.parser();
        // Client threads and downloads that hang must not keep the process alive.
        System.exit(
                ClusterCommand.run(
                        "restoring topics",
                        parser,
                        out -> run(RestoreOptions.parse(parser, List.of(args)), out)));
    }

    private static ExitStatus run(RestoreOptions options, PrintStream out) throws StoreException {
        var plugins = new Plugins();
        var config =
                BrokerConfig.ofTool(
                        ServerProperties.read(
                                options.file(),
                                options.overrides(),
                                System.getenv(),
                                plugins::valueSource));
        Clock clock = Clock.system();
        // Tasks report their failures through futures.
        Tasks tasks = new ThreadTasks(clock, (_, _) -> {});
        var environment =
                new NodeEnvironment(
                        clock,
                        tasks,
                        new HandleCache(new RealDisk(), DOWNLOAD_THREADS),
                        new SecureRandom());
        try (BucketStore store =
                        BucketStores.open(bucketSettings(options, config, plugins), environment);
                RestoreClient client = connect(options, plugins);
                var markers =
                        new MarkerWriter(
                                environment, plugins, () -> clientSettings(options, plugins))) {
            TargetCluster cluster =
                    client == null
                            ? null
                            : new TargetCluster(
                                    client,
                                    markers,
                                    options,
                                    options.configsFor(config),
                                    tasks.queue("timer", 1),
                                    clock);
            if (cluster != null) {
                cluster.checkBrokers();
            }
            var survey =
                    new BucketSurvey(
                            store, tasks.pool("download", DOWNLOAD_THREADS), options.scope());
            return new Restore(options, survey, cluster, new RestoreReport(out)).run();
        }
    }

    private static BucketSettings bucketSettings(
            RestoreOptions options, BrokerConfig config, Plugins plugins) {
        var selection = new TierSelection(config, plugins);
        if (!selection.store().hasAivenLayout()) {
            throw new InvalidSettingException(
                    "Cannot restore from "
                            + selection.store().description()
                            + ": only the built-in store and Aiven's plug-in keep manifests in the bucket");
        }
        if (selection.store().plugin() != null && !options.keyPrefixes().isEmpty()) {
            throw new InvalidSettingException(
                    "--key-prefix needs odradek.remote.store=builtin on all brokers, because Aiven's plug-in finds manifests only under its own prefix");
        }
        return BucketSettings.parse(selection.storeSettings());
    }

    private static Map<String, String> clientSettings(RestoreOptions options, Plugins plugins) {
        return options.commandConfig() instanceof Path file
                ? ServerProperties.read(file, List.of(), System.getenv(), plugins::valueSource)
                : Map.of();
    }

    private static @Nullable RestoreClient connect(RestoreOptions options, Plugins plugins) {
        if (options.bootstrapServers() == null) {
            return null;
        }
        return ClusterCommand.connect(options.bootstrapServers(), options.commandConfig(), plugins);
    }
}

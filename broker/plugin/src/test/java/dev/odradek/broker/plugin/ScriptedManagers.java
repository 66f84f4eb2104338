package dev.odradek.broker.plugin;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.example.UserManagers;

/// Runs the plug-ins of [UserManagers] through [Plugins], and records their calls.
final class ScriptedManagers implements AutoCloseable {
    static final RemotePartitionId PARTITION =
            new RemotePartitionId(new Uuid(1, 2), new TopicPartition("orders", 3));
    static final RemoteSegment SEGMENT =
            new RemoteSegment(
                    PARTITION,
                    new Uuid(4, 5),
                    10,
                    19,
                    1_000,
                    UserManagers.CONTENT.length(),
                    List.of(new EpochEntry(1, 10), new EpochEntry(3, 15)),
                    true,
                    null,
                    SegmentState.COPY_STARTED,
                    1,
                    2_000);

    final List<String> calls = new CopyOnWriteArrayList<>();

    /// Returns the behavior for a call. It may also block or throw.
    volatile Function<String, String> script = _ -> "";

    final AtomicLong skippedMs = new AtomicLong();
    long configureWaitMs = 60_000;

    private final Plugins plugins = new Plugins();
    private final Map<Object, Object> segments = new ConcurrentHashMap<>();
    private final List<Throwable> taskFailures = new CopyOnWriteArrayList<>();
    private final Tasks tasks = new ThreadTasks(Clock.system(), (_, e) -> taskFailures.add(e));
    private final List<Runnable> closeActions = new ArrayList<>();

    SegmentStore store() {
        SegmentStore store =
                plugins.segmentStore(locate(UserManagers.Store.class), context(), 1, true);
        closeActions.add(store::close);
        return store;
    }

    /// Returns a catalog that shares its segments with the others of this fixture.
    SegmentCatalog catalog(long refreshMs) {
        return catalog(Map.of("remote.log.manager.task.interval.ms", Long.toString(refreshMs)));
    }

    SegmentCatalog catalog(Map<String, String> settings) {
        BrokerConfig config = config(settings);
        SegmentCatalog catalog =
                plugins.segmentCatalog(locate(UserManagers.Catalog.class), context(), () -> config);
        closeActions.add(catalog::close);
        return catalog;
    }

    static BrokerConfig config(Map<String, String> settings) {
        var all = new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        all.putAll(settings);
        return BrokerConfig.of(all);
    }

    private ManagerClass locate(Class<?> type) {
        return plugins.managerClass(
                new PluginClass("manager.class.name", type.getName()),
                TieredStorageSettings.REMOTE_LOG_STORAGE_MANAGER_CLASS_PATH,
                config(Map.of()));
    }

    private ManagerContext context() {
        Function<String, String> recording =
                call -> {
                    calls.add(call);
                    return script.apply(call);
                };
        Clock clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return Clock.system().wallMs();
                    }

                    @Override
                    public long nanoTime() {
                        return Clock.system().nanoTime() + skippedMs.get() * 1_000_000;
                    }
                };
        return new ManagerContext(
                Map.of("script", recording, "segments", segments, "secret.key", "hush"),
                tasks,
                clock,
                configureWaitMs);
    }

    @Override
    public void close() {
        closeActions.forEach(Runnable::run);
        plugins.close();
        if (!taskFailures.isEmpty()) {
            throw new AssertionError(taskFailures.getFirst());
        }
    }
}

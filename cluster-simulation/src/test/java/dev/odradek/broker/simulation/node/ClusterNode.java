package dev.odradek.broker.simulation.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.broker.AnySchema;
import dev.odradek.broker.EmbeddedNode;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.registry.RegistryPart;
import dev.odradek.broker.registry.rest.RestApi;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.VersionRange;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BootstrapFile;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimVolume;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One node of the cluster on its own simulated machine, across restarts.
public final class ClusterNode {
    static final String CLUSTER_ID = "AAAAAAAAAAAAAAAAAAAAAQ";

    private static final System.Logger LOG = System.getLogger(ClusterNode.class.getName());
    private static final String DISK_ERROR = "Input/output error";
    private static final String NO_SPACE = "No space left on device";
    private static final String NO_CONTROLLER = "Could not register with the controller";
    private static final String FAILURE_UNREPORTED = "notifying the controller that log directory";
    private static final long RESTART_MS = 50;

    public final int id;
    public final SimMachine machine;
    private final BrokerConfig config;
    private final SplittableRandom random;
    private final Consumer<Throwable> onFailure;
    private final TaskQueue operator;
    private final SimZeroCopy zeroCopy;

    private final Map<Path, Uuid> directoryIds = new HashMap<>();
    private final DuplicateReplicas duplicates = new DuplicateReplicas(this);
    private @Nullable EmbeddedNode node;
    private ReleaseProfile release = ReleaseProfile.REFERENCE;
    private ReleaseProfile installed = ReleaseProfile.REFERENCE;
    private @Nullable ReleaseChecks releaseChecks;
    private @Nullable Function<SimProcess, ObjectStore> store;
    private UnaryOperator<Tasks> taskWrapper = UnaryOperator.identity();
    private Function<ListenerRole, FrameFilter> observers = _ -> FrameFilter.NONE;
    private RequestMemory memory;
    private long startedMs;
    private boolean serving;
    private boolean isShuttingDown;
    // The latest process that has begun to close after its controlled shutdown.
    private @Nullable SimProcess closing;
    private long shutdownMs;
    private long reportedFailingMs = Long.MIN_VALUE;
    private int diskReplacements;
    private @Nullable Maintenance maintenance;
    private Predicate<Throwable> isExpectedFailure = _ -> false;
    private boolean isRetired;

    /// Work on the files of a stopped node.
    public interface Maintenance {
        /// @return false to keep the node down and be called again
        boolean run(Disk disk) throws IOException;
    }

    /// @param operator the queue that starts and stops nodes
    /// @param onFailure receives failures that must never occur on a node
    public ClusterNode(
            int id,
            SimMachine machine,
            BrokerConfig config,
            SplittableRandom random,
            TaskQueue operator,
            Consumer<Throwable> onFailure) {
        this.operator = operator;

        this.onFailure = onFailure;
        this.id = id;
        this.machine = machine;
        this.config = config;
        this.random = random;
        this.zeroCopy = new SimZeroCopy(machine.disk());
        this.memory = new RequestMemory(machine.clock());
    }

    /// Formats the directories as `kafka-storage.sh format` does.
    public void format(List<VersionedRecord> features) {
        Disk disk = machine.disk().mount();
        try {
            for (Path directory : directories()) {
                disk.createDirectories(directory);
                BootstrapFile.write(disk, directory, features, machine.clock().wallMs());
                identify(disk, directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void identify(Disk disk, Path directory) throws IOException {
        var directoryId = new Uuid(random.nextLong(), random.nextLong());
        directoryIds.put(directory, directoryId);
        MetaProperties.of(CLUSTER_ID, id, directoryId).write(disk, directory);
        boolean _ = disk.fileSystemFlush(directory).flush();
    }

    /// Replaces a directory of the stopped node with an empty, formatted one.
    public void replace(Disk disk, Path directory) throws IOException {
        diskReplacements++;
        disk.deleteTree(directory);
        disk.createDirectories(directory);
        identify(disk, directory);
    }

    /// Runs `work` before the next start. The caller stops the node.
    public void beforeStart(Maintenance work) {
        maintenance = work;
    }

    public boolean awaitsMaintenance() {
        return maintenance != null;
    }

    /// Lets the node exit with the failures that `isExpected` accepts.
    public void expectFailures(Predicate<Throwable> isExpected) {
        isExpectedFailure = isExpected;
    }

    /// Cuts the power for good.
    void retire() {
        isRetired = true;
        machine.cutPower();
    }

    private boolean finishMaintenance() {
        if (maintenance != null) {
            // Faults that were scheduled for the node must not hit the operator.
            machine.disk().kill();
            Map<SimVolume, Long> capacities = new LinkedHashMap<>();
            directories().stream()
                    .map(machine.disk()::volumeOf)
                    .forEach(volume -> capacities.put(volume, volume.capacityBytes()));
            // The operator adds the space that the work needs.
            capacities.keySet().forEach(volume -> volume.capacityBytes(Long.MAX_VALUE));
            try {
                if (maintenance.run(machine.disk().mount())) {
                    maintenance = null;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            capacities.forEach(
                    (volume, bytes) -> volume.capacityBytes(Math.max(bytes, volume.usedBytes())));
        }
        return maintenance == null;
    }

    /// From its next start, the node offers only the API versions and feature levels of `next`.
    public void install(ReleaseProfile next, ReleaseChecks checks) {
        installed = next;
        releaseChecks = checks;
    }

    /// From its next start, the node uses `objects` as the bucket of tiered storage.
    public void connectTo(SimObjectStore objects) {
        connectTo(process -> objects.connect(id, process));
    }

    public void connectTo(Function<SimProcess, ObjectStore> clients) {
        store = clients;
        machine.allowBlocking();
    }

    /// From its next start, the node creates its queues and pools through a wrapper.
    public void wrapTasks(UnaryOperator<Tasks> wrapper) {
        taskWrapper = wrapper;
    }

    /// Makes the records of later fetch responses refer to the page cache until they are read.
    public void enableZeroCopy() {
        zeroCopy.enable();
    }

    /// Shows the frames of each later connection to a filter from `filters`.
    public void observe(Function<ListenerRole, FrameFilter> filters) {
        Function<ListenerRole, FrameFilter> earlier = observers;
        observers = role -> earlier.apply(role).andThen(filters.apply(role));
    }

    /// Returns the release of the node's latest process.
    public ReleaseProfile release() {
        return release;
    }

    private Map<String, VersionRange> supportedFeatures() {
        Map<String, VersionRange> features = new TreeMap<>();
        release.ranges(Kind.FEATURE)
                .forEach((name, range) ->
                        features.put(name, new VersionRange(range.lowest(), range.highest())));
        return release.equals(ReleaseProfile.REFERENCE)
                ? NodeEnvironment.allFeatures(config)
                : features;
    }

    private FrameFilter newFilter(ListenerRole role) {
        FrameFilter observer = observers.apply(role);
        Kind kind = role == ListenerRole.BROKER ? Kind.BROKER : Kind.CONTROLLER;
        return releaseChecks == null
                ? observer
                : observer.andThen(new ReleaseFilter(release, kind, releaseChecks));
    }

    /// See [EmbeddedNode#unsupportedApis].
    Set<ApiKey> unsupportedApis() {
        return node == null ? Set.of() : node.unsupportedApis();
    }

    public void start() {
        if (isRetired) {
            return;
        }
        if (node != null) {
            duplicates.onExit(node.partitions());
        }
        if (!finishMaintenance()) {
            startLater();
            return;
        }
        release = installed;
        startedMs = machine.clock().monotonicMs();
        node = null;

        memory = new RequestMemory(machine.clock());
        serving = false;
        isShuttingDown = false;

        SimProcess process = machine.start();
        process.queue("main", 10).execute(() -> boot(process));
    }

    private void boot(SimProcess process) {
        try {
            EmbeddedNode opened =
                    EmbeddedNode.open(
                            config,
                            machine.clock(),
                            taskWrapper.apply(process),
                            machine.disk().mount(),
                            SimNodeNetwork.on(machine, memory, zeroCopy, this::newFilter),
                            random.split(),
                            supportedFeatures(),
                            (store == null
                                            ? new Plugins()
                                            : new Plugins(
                                                    new SimTierBackends(store.apply(process))))
                                    .withSchemaFormats(AnySchema::format),
                            failure -> onFatalError(process, failure));
            node = opened;

            var _ =
                    opened.start()
                            .whenComplete((_, failure) -> {
                                if (failure == null) {
                                    serving = true;
                                } else if (!process.equals(closing)) {
                                    // As in Main, a shutdown may interrupt the startup.
                                    onFatalError(process, failure);
                                }
                            });
        } catch (Exception e) {
            onFatalError(process, e);
        }
    }

    /// Handles a fatal error: the process exits, and its supervisor restarts it. After a disk error
    /// the page cache may still hold data that never reached the device.
    private void onFatalError(SimProcess process, Throwable failure) {
        if (process.hasEnded()) {
            return;
        }
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String reason = String.valueOf(cause.getMessage());
        LOG.log(System.Logger.Level.INFO, this + " exits", failure);

        if (Stream.of(NO_CONTROLLER, FAILURE_UNREPORTED, NO_SPACE, DISK_ERROR)
                        .noneMatch(reason::contains)
                && !duplicates.remove(reason)
                && !isExpectedFailure.test(cause)) {
            onFailure.accept(
                    new AssertionError(this + " exited with a fatal error: " + cause, failure));
        }
        machine.kill();
        startLater();
    }

    private void startLater() {
        operator.schedule(
                RESTART_MS,
                () -> {
                    if (!machine.isRunning()) {
                        start();
                    }
                });
    }

    /// Shuts down cleanly, as on SIGTERM, and restarts. From this point the node's records cannot
    /// be relied on, because the controller may remove it from the ISR at any time.
    public void restart() {
        EmbeddedNode leaving = node;
        if (leaving == null) {
            machine.kill();
            startLater();
            return;
        }
        if (isShuttingDown) {
            return;
        }
        isShuttingDown = true;
        shutdownMs = machine.clock().monotonicMs();
        serving = false;
        SimProcess process = machine.process();
        TaskQueue shutdown = process.queue("shutdown", Integer.MAX_VALUE);
        shutdown.execute(() -> {
            var _ =
                    leaving.controlledShutdown()
                            .whenComplete((_, _) -> shutdown.offer(() -> close(leaving, process)));
        });
    }

    /// Closes the running node without a controlled shutdown, and does not restart it.
    public void stop() {
        EmbeddedNode leaving = requireNonNull(node);
        serving = false;
        machine.process()
                .queue("shutdown", 1)
                .execute(() -> {
                    closing = machine.process();
                    leaving.close();
                    machine.exited();
                });
    }

    private void close(EmbeddedNode leaving, SimProcess process) {
        closing = process;
        leaving.close();
        if (!process.hasEnded()) {
            machine.exited();
            startLater();
        }
    }

    public RequestMemory memory() {
        return memory;
    }

    public List<Path> logDirs() {
        return config.logDirs();
    }

    public Path metadataLogDir() {
        return config.metadataLogDir();
    }

    /// Returns the log directories and the metadata directory.
    public List<Path> directories() {
        return Stream.concat(logDirs().stream(), Stream.of(metadataLogDir())).distinct().toList();
    }

    public Uuid directoryId(Path directory) {
        return requireNonNull(directoryIds.get(directory));
    }

    /// Returns the partitions of the broker, or none if it is not running.
    public Collection<Partition> partitions() {
        return node == null || !machine.isRunning() ? List.of() : node.partitions();
    }

    /// Returns the node's metadata image.
    public ClusterImage image() {
        return node == null || !machine.isRunning() ? ClusterImage.EMPTY : node.image();
    }

    /// Whether the broker has handed its partitions over, and has requested its controlled
    /// shutdown.
    public boolean hasRequestedShutdown() {
        return node != null && node.hasRequestedShutdown();
    }

    /// Returns null unless the node runs a controller.
    public @Nullable BalancerStatus balancerStatus() {
        return node == null || !machine.isRunning() ? null : node.balancerStatus();
    }

    /// Runs work that calls share coordinators from this broker, on a queue that stops with the
    /// process.
    ///
    /// @return false if the broker is not serving
    public boolean share(BiConsumer<ShareStates, TaskQueue> work) {
        ShareStates states = isServing() && node != null ? node.shareStates() : null;
        if (states == null) {
            return false;
        }
        TaskQueue queue = machine.process().queue("share", Integer.MAX_VALUE);
        queue.execute(() -> work.accept(states, queue));
        return true;
    }

    /// Runs work that calls the schema registry, if the broker is serving.
    public void useRegistry(Consumer<RestApi> work) {
        if (isServing() && node != null && node.registry() instanceof RegistryPart registry) {
            machine.process()
                    .queue("registry-client", 1)
                    .execute(() -> work.accept(registry.api()));
        }
    }

    /// Returns the partitions of the latest process, even if it has ended.
    public Collection<Partition> lastPartitions() {
        return node == null ? List.of() : node.partitions();
    }

    /// Returns the metadata image of the latest process, even if it has ended.
    public ClusterImage lastImage() {
        return node == null ? ClusterImage.EMPTY : node.image();
    }

    public int diskReplacements() {
        return diskReplacements;
    }

    /// Returns the monotonic time at which the latest controlled shutdown began.
    public long shutdownMs() {
        return shutdownMs;
    }

    /// Whether the disk of `directory` may have been stalled, full or failing since the process
    /// started.
    public boolean hasHadDiskTrouble(Path directory) {
        return machine.disk().hasHadTrouble(directory);
    }

    /// Whether a controller has reported this process as stalled or unreachable, so that its
    /// demotion has a deadline.
    public boolean mayBeDemotedUrgently() {
        return reportedFailingMs >= startedMs;
    }

    public void onReportedFailing() {
        reportedFailingMs = machine.clock().monotonicMs();
    }

    /// Returns the monotonic time at which the latest process started.
    public long startedMs() {
        return startedMs;
    }

    /// Whether a process of this node has exited or is closing. It closes its listeners before it
    /// flushes its logs, so on a slow disk it refuses connections long before it exits.
    public boolean hasStoppedListening(SimProcess process) {
        return process.hasEnded() || process.equals(closing);
    }

    /// Whether the running process has loaded its metadata log.
    public boolean isOpen() {
        return machine.isRunning() && node != null;
    }

    public boolean isServing() {
        return machine.isRunning() && serving;
    }

    @Override
    public String toString() {
        return machine.toString();
    }
}

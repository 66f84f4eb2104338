package dev.odradek.broker.check;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DryRunDisk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.EmbeddedNode;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.logging.NodeLog;
import dev.odradek.broker.metadata.StoredImage;
import dev.odradek.broker.net.DryRunNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.node.StartFailedException;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.StorageFormat;
import dev.odradek.log.DirectorySpace;
import dev.odradek.log.LogTimers;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.store.PartitionMetadataLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Opens and starts a real node on a [DryRunDisk] and a [DryRunNetwork]. Whatever makes a start
/// fail in that code therefore fails here too, with the same message.
final class Rehearsal {
    private static final Path SCRATCH = Path.of("/odradek-check");
    private static final String SCRATCH_CLUSTER_ID = "b2RyYWRlay1jaGVjay0wMQ";
    private static final int OPEN_FILES_MAX = 200;
    private static final long START_TIMEOUT_SECONDS = 120;
    private static final long CLOSE_TIMEOUT_SECONDS = 30;

    /// How often to read the directories, if the running node changes them during each attempt.
    private static final int ATTEMPTS_MAX = 5;

    private final Clock clock;
    private final Tasks tasks;
    private final RandomGenerator random;

    /// Receives the logged warnings while a node is being opened, or for a [PeerProbe].
    private volatile @Nullable List<String> logged;

    /// @param failure null if there was none
    /// @param started false if the node failed, or was only opened because it needs other nodes
    /// @param voters those that the node knows; empty if it failed
    /// @param warnings those that the node logged while it was opened
    record Result(
            @Nullable Throwable failure, boolean started, VoterSet voters, List<String> warnings) {
        static Result failed(@Nullable Throwable failure, List<String> warnings) {
            return new Result(failure, false, VoterSet.EMPTY, warnings);
        }

        /// Returns the warnings and the failure's message.
        Set<String> messages() {
            var messages = new HashSet<>(warnings);
            if (failure != null) {
                messages.add(Findings.describe(failure));
            }
            return messages;
        }
    }

    Rehearsal(Clock clock, Tasks tasks, RandomGenerator random) {
        this.clock = clock;
        this.tasks = tasks;
        this.random = random;
        NodeLog.toReceiver(this::onWarning);
    }

    private void onWarning(String logger, String message) {
        // Warnings about single logs are effects of the blank segments and of concurrent appends.
        boolean isAboutOneLog =
                logger.startsWith("dev.odradek.log.")
                        && !logger.startsWith("dev.odradek.log.node.")
                        && !logger.equals(DirectorySpace.class.getName())
                        && !logger.equals(LogTimers.class.getName());
        List<String> receiver = logged;
        if (receiver != null && logger.startsWith("dev.odradek.") && !isAboutOneLog) {
            receiver.add(message);
        }
    }

    /// Returns a disk on which the segments of all logs but the metadata log appear empty. A node
    /// that has not shut down would otherwise need a full log recovery, and corrupt records never
    /// prevent a start.
    private static DryRunDisk newDisk() {
        return new DryRunDisk(
                file ->
                        SegmentFiles.parse(String.valueOf(file.getFileName())) != null
                                && !file.resolveSibling(".")
                                        .normalize()
                                        .endsWith(PartitionMetadataLog.DIRECTORY_NAME),
                _ -> false);
    }

    /// Rehearses a start on the node's own directories. The directories of a busy node always
    /// change, so messages that two attempts have in common are not blamed on a change.
    Result run(Map<String, String> settings) {
        Set<String> previous = Set.of();
        for (int attempt = 1; ; attempt++) {
            DryRunDisk disk = newDisk();
            Result result = run(() -> BrokerConfig.of(settings), disk);
            Set<String> messages = result.messages();
            if (previous.containsAll(messages) || attempt == ATTEMPTS_MAX || !disk.isOutdated()) {
                return result;
            }
            previous = messages;
        }
    }

    /// Rehearses a start on a newly formatted directory. A controller becomes the only voter.
    Result runOnScratchDirectory(Map<String, String> settings) {
        DryRunDisk disk = newDisk();
        disk.mount(SCRATCH);
        return run(
                () -> {
                    BrokerConfig config = BrokerConfig.of(onScratchDirectory(settings));
                    var quiet =
                            new PrintStream(
                                    OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
                    new StorageFormat(disk, clock, quiet).forCluster(config, SCRATCH_CLUSTER_ID);
                    return config;
                },
                disk);
    }

    private static Map<String, String> onScratchDirectory(Map<String, String> settings) {
        var changed = new HashMap<>(settings);
        changed.put(LogSettings.LOG_DIRS.name(), SCRATCH.toString());
        changed.remove(QuorumSettings.METADATA_LOG_DIR.name());
        changed.remove(LogSettings.CORDONED_LOG_DIRS.name());
        BrokerConfig config = BrokerConfig.of(settings);
        if (config.isController()) {
            changed.put(
                    QuorumSettings.CONTROLLER_QUORUM_VOTERS.name(),
                    config.nodeId() + "@localhost:1");
            changed.remove(QuorumSettings.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE.name());
        }
        return changed;
    }

    private Result run(Callable<BrokerConfig> prepare, Disk disk) {
        List<String> warnings = new CopyOnWriteArrayList<>();
        var outcome = new CompletableFuture<Void>();
        logged = warnings;
        EmbeddedNode node = null;
        try {
            BrokerConfig config = prepare.call();
            node =
                    EmbeddedNode.open(
                            config,
                            clock,
                            tasks,
                            disk,
                            DryRunNetwork.opener(tasks),
                            random,
                            lost ->
                                    outcome.completeExceptionally(
                                            new StartFailedException(
                                                    String.valueOf(lost.getMessage()))));
            if (config.get(OwnSettings.HTTP_PORT) < 0) {
                node.startReporters();
            }
            logged = null;
            if (node.isSoleVoter()) {
                CompletableFuture.anyOf(node.start(), outcome)
                        .get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            return new Result(null, node.isSoleVoter(), node.voters(), warnings);
        } catch (ExecutionException e) {
            return Result.failed(e.getCause(), warnings);
        } catch (TimeoutException _) {
            String message =
                    "The node did not start within %d s; look for a plug-in that blocks"
                            .formatted(START_TIMEOUT_SECONDS);
            return Result.failed(new StartFailedException(message), warnings);
        } catch (Exception | Error e) {
            return Result.failed(e, warnings);
        } finally {
            logged = null;
            if (node != null) {
                close(node);
            }
        }
    }

    /// Frees the node's memory, and whatever its plug-ins have registered, for the next rehearsal.
    /// A plug-in that blocks or fails in `close()` does not prevent a start, so it is ignored.
    private void close(EmbeddedNode node) {
        var closed = new CountDownLatch(1);
        tasks.pool("rehearsal-close", 1)
                .execute(() -> {
                    try {
                        node.close();
                    } finally {
                        closed.countDown();
                    }
                });
        try {
            var _ = closed.await(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Opens real connections to other nodes, which a rehearsed node does not have.
    PeerProbe openProbe(BrokerConfig config, String clusterId, Plugins plugins)
            throws BindFailedException {
        List<String> warnings = new CopyOnWriteArrayList<>();
        logged = warnings;
        return new PeerProbe(config, clusterId, environment(), plugins, warnings);
    }

    /// Returns an environment whose writes to files stay in memory.
    NodeEnvironment environment() {
        return environment(newDisk());
    }

    private NodeEnvironment environment(Disk disk) {
        return new NodeEnvironment(clock, tasks, new HandleCache(disk, OPEN_FILES_MAX), random);
    }

    /// Returns the cluster metadata in the node's metadata directory.
    ClusterImage readMetadata(BrokerConfig config) throws IOException {
        for (int attempt = 1; ; attempt++) {
            DryRunDisk disk = newDisk();
            try {
                return StoredImage.read(config, environment(disk));
            } catch (IOException | RuntimeException e) {
                if (attempt == ATTEMPTS_MAX || !disk.isOutdated()) {
                    throw e;
                }
            }
        }
    }
}

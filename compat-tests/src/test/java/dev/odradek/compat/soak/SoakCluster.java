package dev.odradek.compat.soak;

import static dev.odradek.compat.traffic.ClusterAdmin.ALL_BROKERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Vitals;
import dev.odradek.compat.traffic.ConfigChanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/// Three nodes with the default heap. Each has two log directories, a directory for the metadata
/// log, and a TLS listener. Every flush is delayed by 20 ms.
///
/// Only the directories of [#RESTARTED_NODE] fail. The other two nodes run throughout the test, so
/// that a leak has time to show.
public final class SoakCluster implements AutoCloseable {
    static final int NODES = 3;
    static final int LOG_DIRECTORIES = 2;
    static final int RESTARTED_NODE = 3;
    static final String TLS_LISTENER = "TLS";

    private static final String NAME = "soak";
    private static final Duration FLUSH_DELAY = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int POLL_MS = 500;
    private static final String SLOW_FOLLOWER_MS = "odradek.slow.follower.ms";
    private static final Pattern BUG =
            Pattern.compile(
                    "\\bbug\\b|OutOfMemoryError|AssertionError|BrokenInvariantException|NullPointerException");

    private final Certificates certificates;
    private final List<List<DiskFaults.Directory>> logDirectories = new ArrayList<>();
    private final Cluster cluster;
    private final Admin admin;

    /// Formats the nodes.
    ///
    /// @param failureTimeout `log.dir.failure.timeout.ms` of [#RESTARTED_NODE]; the others have the
    ///   default
    public SoakCluster(Duration failureTimeout) {
        Folders.deleteTree(Home.work().resolve(NAME + "-disks"));
        certificates = Certificates.make(Home.work().resolve(NAME + "-keys"), "node");
        var faults = DiskFaults.compile(Home.work().resolve(NAME + "-faults"));
        List<Map<String, String>> settings = new ArrayList<>();
        for (int id = 1; id <= NODES; id++) {
            settings.add(createDirectories(id, faults));
        }
        settings.forEach(each -> each.putAll(commonSettings()));
        settings.get(RESTARTED_NODE - 1)
                .put("log.dir.failure.timeout.ms", Long.toString(failureTimeout.toMillis()));
        cluster =
                Cluster.create(
                                NAME,
                                Shape.combined(NODES),
                                id -> settings.get(id - 1),
                                port -> port)
                        .of(Node.Kind.ODRADEK)
                        .format();
        for (Member member : cluster.members()) {
            faults.applyTo(member.node());
            member.node()
                    .environment("KAFKA_HEAP_OPTS", "")
                    .environment(
                            "KAFKA_OPTS",
                            "-XX:NativeMemoryTracking=summary "
                                    + System.getProperty("odradek.compat.node.options", ""));
        }
        admin =
                Clients.of(cluster.bootstrap())
                        .with("default.api.timeout.ms", Math.toIntExact(TIMEOUT.toMillis()))
                        .admin();
    }

    /// Creates a node's directories and returns the settings that name them.
    private Map<String, String> createDirectories(int id, DiskFaults faults) {
        Path disks = Home.work().resolve(NAME + "-disks/node-" + id);
        DiskFaults.Directory metadata = faults.directory(disks.resolve("metadata"));
        List<DiskFaults.Directory> logs =
                IntStream.range(0, LOG_DIRECTORIES)
                        .mapToObj(number -> faults.directory(disks.resolve("logs-" + number)))
                        .toList();
        metadata.delayFlushes(FLUSH_DELAY);
        logs.forEach(directory -> directory.delayFlushes(FLUSH_DELAY));
        logDirectories.add(logs);
        var settings = new HashMap<String, String>();
        settings.put("metadata.log.dir", metadata.toString());
        settings.put(
                "log.dirs", logs.stream().map(Object::toString).collect(Collectors.joining(",")));
        return settings;
    }

    private Map<String, String> commonSettings() {
        var settings = new HashMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,"
                        + TLS_LISTENER
                        + ":SSL");
        // Shorter than some stalls, so that ISRs shrink and expand.
        settings.put("replica.lag.time.max.ms", "10000");
        settings.put("log.initial.task.delay.ms", "1000");
        settings.put("log.retention.check.interval.ms", "2000");
        settings.put("log.segment.delete.delay.ms", "1000");
        return settings;
    }

    public void start() {
        cluster.start();
    }

    String bootstrap() {
        return cluster.bootstrap();
    }

    Certificates certificates() {
        return certificates;
    }

    Member member(int id) {
        return cluster.member(id);
    }

    List<Member> members() {
        return cluster.members();
    }

    List<DiskFaults.Directory> logDirectories(int id) {
        return logDirectories.get(id - 1);
    }

    /// Creates a topic, and waits until each partition's leader serves it.
    List<TopicPartition> create(NewTopic topic) {
        int count = get(admin.createTopics(List.of(topic)).numPartitions(topic.name()));
        List<TopicPartition> partitions =
                IntStream.range(0, count)
                        .mapToObj(index -> new TopicPartition(topic.name(), index))
                        .toList();
        await("leaders of " + topic.name(), () -> offsets(partitions, OffsetSpec.latest()) == 0);
        return partitions;
    }

    /// The sum of an offset over the partitions.
    long offsets(List<TopicPartition> partitions, OffsetSpec spec) {
        Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
        partitions.forEach(partition -> specs.put(partition, spec));
        return get(admin.listOffsets(specs).all()).values().stream()
                .mapToLong(found -> found.offset())
                .sum();
    }

    /// The paths of the log directories that a node reports as offline.
    List<String> failedDirectories(int id) {
        return get(admin.describeLogDirs(List.of(id)).allDescriptions()).values().stream()
                .flatMap(directories -> directories.entrySet().stream())
                .filter(directory -> directory.getValue().error() != null)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Waits until all replicas are in sync, and elects the preferred leaders.
    ///
    /// A follower that is repeatedly slow is held out of the ISRs for up to five minutes. That
    /// would delay the next faults, so holds are turned off during the wait.
    public void awaitHealed() {
        get(ConfigChanges.set(admin, ALL_BROKERS, Map.of(SLOW_FOLLOWER_MS, "0")));
        await("complete ISRs", this::allInSync);
        get(ConfigChanges.delete(admin, ALL_BROKERS, SLOW_FOLLOWER_MS));
        get(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
    }

    private boolean allInSync() {
        var topics = get(admin.describeTopics(get(admin.listTopics().names())).allTopicNames());
        return topics.values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == partition.replicas().size());
    }

    /// Returns the CPU time of the nodes and of this process, including its exited children.
    public double cpuSeconds() {
        return Stream.concat(
                        Stream.of(ProcessHandle.current().pid()),
                        members().stream().map(Member::pid))
                .mapToDouble(pid -> Vitals.of(pid).cpuSeconds())
                .sum();
    }

    /// Fails if a node has exited, has logged a bug, or has an offline directory.
    public void check() {
        for (Member member : cluster.members()) {
            assertThat(member.node().process().isAlive())
                    .withFailMessage(() -> member + " exited\n" + member.node().process().printed())
                    .isTrue();
            assertThat(bugs(member.node()))
                    .as("bugs logged in %s", member.node().directory())
                    .isEmpty();
            assertThat(failedDirectories(member.id()))
                    .as("offline directories of %s", member)
                    .isEmpty();
        }
    }

    /// Returns the lines that report bugs in the output of all processes of a node.
    private static List<String> bugs(Node node) {
        List<String> found = new ArrayList<>();
        for (Path file : Folders.walk(node.directory())) {
            if (file.getFileName().toString().startsWith("server-")) {
                try (Stream<String> lines = Files.lines(file)) {
                    lines.filter(BUG.asPredicate()).limit(10).forEach(found::add);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        return found;
    }

    /// Waits for a condition. A retriable admin client error counts as the condition not holding
    /// yet.
    void await(String what, BooleanSupplier condition) {
        Await.within(TIMEOUT)
                .showing(cluster::printed)
                .everyMs(POLL_MS)
                .until(what, () -> holds(condition));
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (RetriableException _) {
            return false;
        }
    }

    /// Waits for the result of a client call. The client's own timeout bounds the wait.
    static <T> T get(Future<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException retriable) {
                throw retriable;
            }
            throw new AssertionError(e.getCause());
        }
    }

    @Override
    public void close() {
        cluster.close();
        admin.close(Duration.ZERO);
    }
}

package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.clients.programs.Work;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A share group that consumes a topic written by idempotent producers, while a test kills nodes
/// and members. Each member is a process, so that it can die without leaving the group.
public final class ShareTraffic implements AutoCloseable {
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 4;
    private static final int WRITERS = 2;
    private static final int MEMBERS = 3;
    private static final Writer.Load LOAD = new Writer.Load(300, 400);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Map<String, Object> SHORT_REQUEST_TIMEOUT =
            Map.of("request.timeout.ms", 3_000);

    private final Cluster cluster;
    private final Topics topics;
    private final String topic;
    private final Path directory;
    private final Deliveries deliveries;
    private final List<Writer> writers = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private int started;

    /// A member process and the read position in its output.
    private static final class Worker {
        final Child process;
        final Path out;
        int readBytes;

        Worker(Child process, Path out) {
            this.process = process;
            this.out = out;
        }

        /// Returns the complete lines printed since the last call.
        List<String> lines() {
            try (var channel = Files.newByteChannel(out)) {
                byte[] bytes = new byte[Math.toIntExact(channel.size() - readBytes)];
                try (var input = Channels.newInputStream(channel.position(readBytes))) {
                    int length = input.readNBytes(bytes, 0, bytes.length);
                    while (length > 0 && bytes[length - 1] != '\n') {
                        length--;
                    }
                    readBytes += length;
                    return new String(bytes, 0, length, StandardCharsets.US_ASCII).lines().toList();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private ShareTraffic(Cluster cluster, String topic, int deliveryLimit, long seed) {
        this.cluster = cluster;
        this.topics = new Topics(cluster.bootstrap());
        this.topic = topic;
        this.directory = cluster.member(1).node().directory().resolveSibling("workers");
        this.deliveries = new Deliveries(deliveryLimit);
        topics.create(topic, PARTITIONS, Map.of());
        topics.readFromStart(GROUP);
        Map<TopicPartition, Keeping> partitions =
                partitions().stream().collect(Collectors.toMap(one -> one, _ -> Keeping.ALL));
        for (int id = 0; id < WRITERS; id++) {
            writers.add(
                    Writer.start(
                            id,
                            cluster.bootstrap(),
                            partitions,
                            LOAD,
                            seed,
                            SHORT_REQUEST_TIMEOUT));
        }
        for (int member = 0; member < MEMBERS; member++) {
            workers.add(launch());
        }
    }

    /// Creates the topic, starts the clients, and waits until the group receives new records from
    /// each partition.
    ///
    /// @param deliveryLimit the delivery count limit that is configured on the brokers
    public static ShareTraffic start(Cluster cluster, String topic, int deliveryLimit, long seed) {
        var traffic = new ShareTraffic(cluster, topic, deliveryLimit, seed);
        traffic.awaitFlow();
        return traffic;
    }

    private List<TopicPartition> partitions() {
        var partitions = new ArrayList<TopicPartition>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            partitions.add(new TopicPartition(topic, partition));
        }
        return partitions;
    }

    private Worker launch() {
        started++;
        String name = "worker-" + started;
        List<String> command =
                List.of(
                        Home.java(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dbootstrap.servers=" + cluster.bootstrap(),
                        "-Dgroup.id=" + GROUP,
                        "-Dtopic=" + topic,
                        "-Dreconnect.backoff.max.ms=100",
                        "-Dretry.backoff.max.ms=100",
                        "-Drequest.timeout.ms=10000",
                        "-cp",
                        Home.kafkaClassPath(),
                        Work.class.getName());
        return new Worker(
                Child.start(directory, name, Map.of(), command), directory.resolve(name + ".out"));
    }

    /// Kills the oldest member with `kill -9`, and starts a new one once the others continue
    /// without it.
    public void replaceMember() {
        Worker oldest = workers.removeFirst();
        oldest.process.kill();
        oldest.lines().forEach(deliveries::read);
        awaitFlow();
        workers.add(launch());
    }

    /// Waits until the members have received, from each partition, a record written after this
    /// call.
    public void awaitFlow() {
        Map<Integer, Long> ends = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            ends.put(partition, topics.end(topic, partition));
        }
        Await.within(TIMEOUT)
                .everyMs(20)
                .showing(this::toString)
                .until(
                        "the group receives new records",
                        () -> {
                            collectOutput();
                            return ends.entrySet().stream()
                                    .allMatch(end ->
                                            deliveries.reached(end.getKey(), end.getValue()));
                        });
    }

    /// Waits until all replicas are in sync.
    public void awaitInSync() {
        topics.awaitInSync(topic, TIMEOUT);
    }

    /// Fails if a client has observed a violation.
    ///
    /// @param when the test phase, for the failure message
    public void check(String when) {
        collectOutput();
        assertThat(deliveries.violations()).as("delivered, %s", when).isEmpty();
    }

    private void collectOutput() {
        writers.forEach(Writer::check);
        for (Worker worker : workers) {
            worker.lines().forEach(deliveries::read);
            if (!worker.process.isAlive()) {
                throw new AssertionError("a member exited\n" + worker.process.printed());
            }
        }
    }

    /// The results of a run.
    ///
    /// @param records the number of records written
    /// @param mostDeliveries the highest delivery count of a record
    /// @param deliveredAgain the number of redeliveries
    /// @param writing the intervals in which producers received no acknowledgments
    /// @param working the intervals in which members neither received records nor had them accepted
    public record Outcome(
            long records,
            int mostDeliveries,
            long deliveredAgain,
            Silences writing,
            Silences working) {}

    /// Stops the producers and waits until the group has processed all records.
    ///
    /// @throws AssertionError if a record was not processed, or on any other violation
    public Outcome finish() {
        writers.forEach(Writer::finish);
        Map<TopicPartition, Long> ends =
                partitions().stream()
                        .collect(
                                Collectors.toMap(
                                        one -> one, one -> topics.end(topic, one.partition())));
        awaitNoLag();
        collectOutput();
        ends.forEach((partition, end) -> deliveries.checkAllProcessed(partition.partition(), end));
        check("at the end");
        return new Outcome(
                ends.values().stream().mapToLong(Long::longValue).sum(),
                deliveries.maxDeliveryCount(),
                deliveries.redeliveries(),
                Silences.of(writers.stream().flatMap(one -> one.strands().stream()).toList()),
                deliveries.silences());
    }

    /// Waits on the lag, because the group's start offset may stay before the last records: brokers
    /// write it before they know that all those records are complete.
    private void awaitNoLag() {
        var specs = Map.of(GROUP, new ListShareGroupOffsetsSpec().topicPartitions(partitions()));
        try (Admin admin = admin()) {

            Await.within(TIMEOUT)
                    .showing(this::toString)
                    .until(
                            "the group reaches the end offsets",
                            () -> {
                                collectOutput();
                                return resultOf(
                                        admin.listShareGroupOffsets(specs)
                                                .partitionsToOffsetInfo(GROUP));
                            },
                            offsets -> offsets.values().stream().allMatch(ShareTraffic::hasNoLag));
        }
    }

    private static boolean hasNoLag(@Nullable SharePartitionOffsetInfo offset) {
        return offset != null && offset.lag().equals(Optional.of(0L));
    }

    private Admin admin() {
        return Clients.of(cluster.bootstrap()).admin();
    }

    private static <T> T resultOf(KafkaFuture<T> future) {
        try {
            return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public String toString() {
        return workers.stream()
                .map(worker -> worker.process.printed())
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        writers.forEach(Writer::abandonAsync);
        workers.forEach(worker -> worker.process.close());
        writers.forEach(Writer::close);
    }
}

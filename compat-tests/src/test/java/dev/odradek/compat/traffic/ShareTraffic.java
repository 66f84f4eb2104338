package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.clients.programs.Work;
import dev.odradek.compat.harness.Child;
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

/// A share group at work on a topic to which idempotent producers write, while a test hurts nodes
/// and members. Each member is a process, so that it can die without a word.
public final class ShareTraffic implements AutoCloseable {
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 4;
    private static final int WRITERS = 2;
    private static final int MEMBERS = 3;
    private static final Writer.Load LOAD = new Writer.Load(300, 400);
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Map<String, Object> IMPATIENT = Map.of("request.timeout.ms", 3_000);

    private final Cluster cluster;
    private final Topics topics;
    private final String topic;
    private final Path directory;
    private final Deliveries deliveries;
    private final List<Writer> writers = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private int started;

    /// A member and how much of its output was read.
    private static final class Worker {
        final Child process;
        final Path out;
        int readBytes;

        Worker(Child process, Path out) {
            this.process = process;
            this.out = out;
        }

        /// The whole lines that are new.
        List<String> lines() {
            try (var channel = Files.newByteChannel(out)) {
                byte[] bytes = new byte[Math.toIntExact(channel.size() - readBytes)];
                try (var input = Channels.newInputStream(channel.position(readBytes))) {
                    int there = input.readNBytes(bytes, 0, bytes.length);
                    while (there > 0 && bytes[there - 1] != '\n') {
                        there--;
                    }
                    readBytes += there;
                    return new String(bytes, 0, there, StandardCharsets.US_ASCII).lines().toList();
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
            writers.add(Writer.start(id, cluster.bootstrap(), partitions, LOAD, seed, IMPATIENT));
        }
        for (int member = 0; member < MEMBERS; member++) {
            workers.add(launch());
        }
    }

    /// Makes the topic, starts the clients and waits until the group gets new records of each
    /// partition.
    ///
    /// @param deliveryLimit what the brokers are told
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

    /// `kill -9` of the oldest member; another takes its place once the others go on without it.
    public void replaceMember() {
        Worker oldest = workers.removeFirst();
        oldest.process.kill();
        oldest.lines().forEach(deliveries::read);
        awaitFlow();
        workers.add(launch());
    }

    /// Waits until members have records of each partition that were not there at the call.
    public void awaitFlow() {
        Map<Integer, Long> ends = new HashMap<>();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            ends.put(partition, topics.end(topic, partition));
        }
        while (!ends.entrySet().stream()
                .allMatch(end -> deliveries.reached(end.getKey(), end.getValue()))) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(
                        "the group gets nothing new within " + PATIENCE + ": " + this);
            }
            Writers.pauseMs(20);
            listen();
        }
    }

    /// Waits until all replicas are in sync.
    public void awaitInSync() {
        topics.awaitInSync(topic, PATIENCE);
    }

    /// Fails when a client met what must not be.
    ///
    /// @param when for the message
    public void check(String when) {
        listen();
        assertThat(deliveries.complaints()).as("delivered, %s", when).isEmpty();
    }

    private void listen() {
        writers.forEach(Writer::check);
        for (Worker worker : workers) {
            worker.lines().forEach(deliveries::read);
            if (!worker.process.isAlive()) {
                throw new AssertionError("a member ended\n" + worker.process.printed());
            }
        }
    }

    /// What became of it all.
    ///
    /// @param records that were written
    /// @param mostDeliveries of one record
    /// @param deliveredAgain deliveries that were not a record's first
    /// @param writing when producers had no acknowledgements
    /// @param working when members neither got records nor had them accepted
    public record Outcome(
            long records,
            int mostDeliveries,
            long deliveredAgain,
            Silences writing,
            Silences working) {}

    /// Lets the producers come to their end and the group finish all that is there.
    ///
    /// @throws AssertionError when a record was not processed, or anything else is wrong
    public Outcome finish() {
        writers.forEach(Writer::finish);
        Map<TopicPartition, Long> ends =
                partitions().stream()
                        .collect(
                                Collectors.toMap(
                                        one -> one, one -> topics.end(topic, one.partition())));
        awaitNoLag();
        listen();
        ends.forEach((partition, end) -> deliveries.isWhole(partition.partition(), end));
        check("at the end");
        return new Outcome(
                ends.values().stream().mapToLong(Long::longValue).sum(),
                deliveries.most(),
                deliveries.again(),
                Silences.of(writers.stream().flatMap(one -> one.strands().stream()).toList()),
                deliveries.silences());
    }

    /// The group's start offset alone may stay behind the last records, since brokers write it
    /// before they know that all up to it are done.
    private void awaitNoLag() {
        var asked = Map.of(GROUP, new ListShareGroupOffsetsSpec().topicPartitions(partitions()));
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        try (Admin admin = admin()) {
            Map<TopicPartition, SharePartitionOffsetInfo> offsets;
            do {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("the group does not come to the end: " + this);
                }
                Writers.pauseMs(100);
                listen();
                offsets = answer(admin.listShareGroupOffsets(asked).partitionsToOffsetInfo(GROUP));
            } while (!offsets.values().stream()
                    .allMatch(one -> one != null && one.lag().equals(Optional.of(0L))));
        }
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    private static <T> T answer(KafkaFuture<T> future) {
        try {
            return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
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
        writers.forEach(Writer::abandonLater);
        workers.forEach(worker -> worker.process.close());
        writers.forEach(Writer::close);
    }
}

package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// Stock clients that use a topic while a test injects faults into the cluster: idempotent
/// producers with acks=all, a reader that follows them, and one consumer group of each protocol.
/// All of them run throughout the test.
public final class Traffic implements AutoCloseable {
    /// The minimum number of acknowledgments per second for a run to be meaningful.
    private static final double RATE_MIN = 200;

    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(120);
    private static final int GROUP_MEMBERS = 2;
    // A paused broker does not respond, so requests must time out to be retried on another broker.
    private static final int REQUEST_TIMEOUT_MS = 3_000;

    private final Cluster cluster;
    private final Topics topics;
    private final String topic;
    private final List<Writer> writers = new ArrayList<>();
    private final History concurrent;
    private final Reader reader;
    private final Map<String, GroupReader> groups = new TreeMap<>();
    private final long beginning = System.nanoTime();

    /// The size of the workload.
    ///
    /// @param topic the topic name
    /// @param partitions the topic's partition count
    /// @param writers the number of producers, each of which writes to all partitions
    /// @param lingerMs the producers' `linger.ms`
    public record Plan(String topic, int partitions, int writers, Writer.Load load, int lingerMs) {
        /// Returns a plan with the default `linger.ms`.
        public Plan(String topic, int partitions, int writers, Writer.Load load) {
            this(topic, partitions, writers, load, 5);
        }

        /// Returns a plan of about 600 records per second in few requests, which leaves most of the
        /// processor time to nodes that start.
        public static Plan batched(String topic) {
            return new Plan(topic, 6, 2, new Writer.Load(300, 400), 150);
        }

        /// Returns a plan of about 1,200 small records per second over six partitions.
        public static Plan usual(String topic) {
            return new Plan(topic, 6, 4, new Writer.Load(300, 400));
        }

        /// Returns this plan with the given rate for each writer.
        public Plan at(int recordsPerSecond) {
            return new Plan(
                    topic,
                    partitions,
                    writers,
                    new Writer.Load(recordsPerSecond, load.valueBytesMax()),
                    lingerMs);
        }
    }

    private Traffic(
            Cluster cluster,
            Plan plan,
            long seed,
            List<String> groupProtocols,
            int requestTimeoutMs) {
        this.cluster = cluster;
        this.topics = new Topics(cluster.bootstrap());
        this.topic = plan.topic();
        topics.create(topic, plan.partitions(), Map.of());
        Map<TopicPartition, Keeping> partitions = new HashMap<>();
        for (int partition = 0; partition < plan.partitions(); partition++) {
            partitions.put(new TopicPartition(topic, partition), Keeping.ALL);
        }
        for (int id = 0; id < plan.writers(); id++) {
            writers.add(
                    Writer.start(
                            id,
                            cluster.bootstrap(),
                            partitions,
                            plan.load(),
                            seed,
                            Map.of(
                                    "request.timeout.ms",
                                    requestTimeoutMs,
                                    "linger.ms",
                                    plan.lingerMs())));
        }
        this.concurrent = History.alongside(strands());
        this.reader = Reader.follow(cluster.bootstrap(), concurrent);
        for (String protocol : groupProtocols) {
            groups.put(
                    protocol,
                    GroupReader.start(cluster.bootstrap(), topic, protocol, GROUP_MEMBERS));
        }
    }

    /// Creates the topic, starts the clients, and waits for acknowledgments in every partition.
    public static Traffic start(Cluster cluster, Plan plan, long seed) {
        var traffic =
                new Traffic(
                        cluster, plan, seed, List.of("classic", "consumer"), REQUEST_TIMEOUT_MS);
        traffic.awaitFlow();
        return traffic;
    }

    /// As [#start], for a cluster that lacks the consumer group protocol of Kafka 4.
    public static Traffic startWithClassicGroup(Cluster cluster, Plan plan, long seed) {
        var traffic = new Traffic(cluster, plan, seed, List.of("classic"), REQUEST_TIMEOUT_MS);
        traffic.awaitFlow();
        return traffic;
    }

    /// As [#start], without consumer groups and with the producers' `request.timeout.ms`.
    public static Traffic startWithoutGroups(
            Cluster cluster, Plan plan, long seed, int requestTimeoutMs) {
        var traffic = new Traffic(cluster, plan, seed, List.of(), requestTimeoutMs);
        traffic.awaitFlow();
        return traffic;
    }

    /// Waits until a record sent after this call is acknowledged in every partition.
    public void awaitFlow() {
        Map<Strand, Integer> next = new HashMap<>();
        strands().forEach(strand -> next.put(strand, strand.sent()));
        Await.within(RECOVERY_TIMEOUT)
                .showing(cluster::printed)
                .everyMs(5)
                .until(
                        "new acknowledgments in every partition",
                        () -> {
                            writers.forEach(Writer::check);
                            return next.entrySet().stream()
                                    .allMatch(one -> one.getKey().isAcknowledged(one.getValue()));
                        });
    }

    /// Waits until all replicas are in sync.
    public void awaitInSync() {
        topics.awaitInSync(topic, RECOVERY_TIMEOUT);
    }

    /// Elects the preferred leaders and waits until traffic resumes.
    public void electPreferredLeaders() {
        topics.electPreferredLeaders(topic);
        awaitFlow();
    }

    /// Replaces a member of the `consumer` protocol group without letting it leave the group.
    public void replaceMember() {
        Objects.requireNonNull(groups.get("consumer")).replaceMember();
    }

    /// Lets the clients work for a while.
    public void pause(long ms) {
        Await.pauseMs(ms);
    }

    /// Fails if the reader or a group has observed a violation.
    ///
    /// @param when the test phase, for the failure message
    public void check(String when) {
        writers.forEach(Writer::check);
        assertThat(concurrent.violations())
                .as("violations seen by the concurrent reader, %s", when)
                .isEmpty();
        groups.forEach((protocol, group) ->
                assertThat(group.violations())
                        .as("violations seen by the %s group, %s", protocol, when)
                        .isEmpty());
    }

    /// Reads all partitions once from their start while the writers continue, and fails on a
    /// violation.
    public void checkReadableFromStart() {
        var pass = History.alongside(strands());
        Reader.readWrittenSoFar(cluster.bootstrap(), pass);
        assertThat(pass.violations()).as("violations seen by a read from the start").isEmpty();
        assertThat(pass.records()).isPositive();
    }

    /// The results of a run.
    ///
    /// @param acknowledged the number of acknowledged records
    /// @param perSecond the acknowledgment rate, from the first client's start to the last
    ///   acknowledgment
    /// @param silences the intervals without acknowledgments
    public record Outcome(long acknowledged, double perSecond, long read, Silences silences) {
        /// Fails if the acknowledgment rate was below `required`, which makes the run meaningless.
        public void assertRateAtLeast(double required) {
            assertThat(perSecond)
                    .as("acknowledgments per second; a slower run is not meaningful")
                    .isGreaterThanOrEqualTo(required);
        }

        /// Adds these results to `figures`.
        public Figures addTo(Figures figures) {
            return figures.row("acknowledged", acknowledged)
                    .row("acknowledged per second", perSecond)
                    .row("read at the end", read)
                    .row("lost, duplicated, reordered, misplaced, aborted or skipped", 0);
        }
    }

    /// Stops the producers, reads everything again, and cross-checks the acknowledgments and all
    /// reads.
    ///
    /// @throws AssertionError on any violation, or if the run was too slow to be meaningful
    public Outcome finish() {
        writers.forEach(Writer::finish);
        double seconds = (System.nanoTime() - beginning) / 1e9;
        reader.finish();
        groups.values().forEach(GroupReader::finish);
        var afterwards = History.afterwards(strands());
        Reader.readAll(cluster.bootstrap(), afterwards);
        afterwards.checkContainsReadsOf(concurrent);
        check("at the end");
        assertThat(concurrent.lostAtEnd()).as("records lost, concurrent reader").isZero();
        assertThat(afterwards.violations()).as("violations seen by the final read").isEmpty();
        assertThat(afterwards.lostAtEnd()).as("records lost, final read").isZero();
        long acknowledged = Writers.acknowledged(writers);
        var outcome =
                new Outcome(
                        acknowledged,
                        acknowledged / seconds,
                        afterwards.records(),
                        Silences.of(strands()));
        outcome.assertRateAtLeast(RATE_MIN);
        return outcome;
    }

    /// Stops the producers without waiting for the records in flight.
    public void abandon() {
        writers.forEach(Writer::abandonAsync);
    }

    /// Returns the number of records acknowledged so far.
    public long acknowledged() {
        return Writers.acknowledged(writers);
    }

    /// Reads all records after [#abandon].
    ///
    /// @return the number of acknowledged records that are missing from the ends of the strands
    public long lost() {
        writers.forEach(Writer::abandon);
        var afterwards = History.afterwards(strands());
        Reader.readAll(cluster.bootstrap(), afterwards);
        return afterwards.lostAtEnd();
    }

    private List<Strand> strands() {
        return writers.stream().flatMap(writer -> writer.strands().stream()).toList();
    }

    @Override
    public void close() {
        writers.forEach(Writer::abandonAsync);
        reader.close();
        groups.values().forEach(GroupReader::close);
        writers.forEach(Writer::close);
    }
}

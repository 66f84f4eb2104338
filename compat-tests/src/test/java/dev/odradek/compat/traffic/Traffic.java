package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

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

/// Stock clients at work on a topic of a cluster while a test hurts it: idempotent producers with
/// acks=all, a reader that follows them, and a consumer group of each protocol. All of them live
/// from the beginning to the end.
public final class Traffic implements AutoCloseable {
    /// Fewer acknowledgements than that in a second, and a run has shown nothing.
    private static final double RATE_MIN = 200;

    private static final Duration RECOVERY = Duration.ofSeconds(120);
    private static final int GROUP_MEMBERS = 2;
    // A stopped broker answers nothing: what waits for it is sent again elsewhere after that.
    private static final Map<String, Object> IMPATIENT = Map.of("request.timeout.ms", 3_000);

    private final Cluster cluster;
    private final Topics topics;
    private final String topic;
    private final List<Writer> writers = new ArrayList<>();
    private final History along;
    private final Reader reader;
    private final Map<String, GroupReader> groups = new TreeMap<>();
    private final long beginning = System.nanoTime();

    /// How much there is of it.
    ///
    /// @param topic its name
    /// @param partitions of the topic
    /// @param writers how many write to all partitions
    public record Plan(String topic, int partitions, int writers, Writer.Load load) {
        /// About 1,200 small records a second over six partitions.
        public static Plan usual(String topic) {
            return new Plan(topic, 6, 4, new Writer.Load(300, 400));
        }

        /// The same with so many records a second of each writer.
        public Plan at(int recordsPerSecond) {
            return new Plan(
                    topic,
                    partitions,
                    writers,
                    new Writer.Load(recordsPerSecond, load.valueBytesMax()));
        }
    }

    private Traffic(Cluster cluster, Plan plan, long seed, List<String> groupProtocols) {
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
                            id, cluster.bootstrap(), partitions, plan.load(), seed, IMPATIENT));
        }
        this.along = History.alongside(strands());
        this.reader = Reader.follow(cluster.bootstrap(), along);
        for (String protocol : groupProtocols) {
            groups.put(
                    protocol,
                    GroupReader.start(cluster.bootstrap(), topic, protocol, GROUP_MEMBERS));
        }
    }

    /// Makes the topic, starts the clients and waits until each partition had acknowledgements.
    public static Traffic start(Cluster cluster, Plan plan, long seed) {
        var traffic = new Traffic(cluster, plan, seed, List.of("classic", "consumer"));
        traffic.awaitFlow();
        return traffic;
    }

    /// As [#start], for a cluster that lacks the consumer group protocol of Kafka 4.
    public static Traffic startWithClassicGroup(Cluster cluster, Plan plan, long seed) {
        var traffic = new Traffic(cluster, plan, seed, List.of("classic"));
        traffic.awaitFlow();
        return traffic;
    }

    /// Waits until what is sent from now on is acknowledged in every partition.
    public void awaitFlow() {
        Map<Strand, Integer> next = new HashMap<>();
        strands().forEach(strand -> next.put(strand, strand.sent()));
        long deadline = System.nanoTime() + RECOVERY.toNanos();
        while (!next.entrySet().stream()
                .allMatch(one -> one.getKey().isAcknowledged(one.getValue()))) {
            writers.forEach(Writer::check);
            if (System.nanoTime() > deadline) {
                throw new AssertionError(
                        "not acknowledged within " + RECOVERY + "\n" + cluster.printed());
            }
            Writers.pauseMs(5);
        }
    }

    /// Waits until all replicas are in sync.
    public void awaitInSync() {
        topics.awaitInSync(topic, RECOVERY);
    }

    /// Has the first replica of each partition lead it, and waits until all go on.
    public void leadByPreference() {
        topics.leadByPreference(topic);
        awaitFlow();
    }

    /// A member of the group of the new protocol dies, and another comes.
    public void replaceMember() {
        Objects.requireNonNull(groups.get("consumer")).replaceMember();
    }

    /// Lets the clients work for a while.
    public void pause(long ms) {
        Writers.pauseMs(ms);
    }

    /// Fails when the reader or the group met what must not be.
    ///
    /// @param when for the message
    public void check(String when) {
        writers.forEach(Writer::check);
        assertThat(along.complaints()).as("read along, %s", when).isEmpty();
        groups.forEach((protocol, group) ->
                assertThat(group.complaints())
                        .as("read by a %s group, %s", protocol, when)
                        .isEmpty());
    }

    /// What became of it all.
    ///
    /// @param acknowledged how many records
    /// @param perSecond of them, from the first client's start to the last acknowledgement
    /// @param silences when there were no acknowledgements
    public record Outcome(long acknowledged, double perSecond, long read, Silences silences) {
        /// Fails when there were fewer acknowledgements in a second: the run has shown nothing.
        public void atLeast(double required) {
            assertThat(perSecond)
                    .as("acknowledged a second; with fewer the run is void")
                    .isGreaterThanOrEqualTo(required);
        }

        /// Adds it to figures.
        public Figures addTo(Figures figures) {
            return figures.row("acknowledged", acknowledged)
                    .row("acknowledged a second", perSecond)
                    .row("read at the end", read)
                    .row("lost, twice, out of order, elsewhere, aborted, skipped", 0);
        }
    }

    /// Lets the producers come to their end, reads everything again, and holds all against all.
    ///
    /// @throws AssertionError when anything is wrong, or the run was too slow to mean anything
    public Outcome finish() {
        writers.forEach(Writer::finish);
        double seconds = (System.nanoTime() - beginning) / 1e9;
        reader.finish();
        groups.values().forEach(GroupReader::finish);
        var afterwards = History.afterwards(strands());
        Reader.readAll(cluster.bootstrap(), afterwards);
        afterwards.holdsWhatWasReadBy(along);
        check("at the end");
        assertThat(along.lostAtEnd()).as("lost, read along").isZero();
        assertThat(afterwards.complaints()).as("read at the end").isEmpty();
        assertThat(afterwards.lostAtEnd()).as("lost, read at the end").isZero();
        long acknowledged = Writers.acknowledged(writers);
        var outcome =
                new Outcome(
                        acknowledged,
                        acknowledged / seconds,
                        afterwards.records(),
                        Silences.of(strands()));
        outcome.atLeast(RATE_MIN);
        return outcome;
    }

    /// Ends the producers; what is not acknowledged by now never will be.
    public void abandon() {
        writers.forEach(Writer::abandonLater);
    }

    /// How many records were acknowledged so far.
    public long acknowledged() {
        return Writers.acknowledged(writers);
    }

    /// Reads all that is there after [#abandon].
    ///
    /// @return how many acknowledged records are missing at the ends of what was sent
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
        writers.forEach(Writer::abandonLater);
        reader.close();
        groups.values().forEach(GroupReader::close);
        writers.forEach(Writer::close);
    }
}

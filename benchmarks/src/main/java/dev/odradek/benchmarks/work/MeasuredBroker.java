package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.measure.PageCacheFiller;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.RejectedMeasurement;
import dev.odradek.benchmarks.result.Sample;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.wire.codec.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// A peer's node or cluster during one round. Provides its processes, manages topics through the
/// Java admin client, and records figures.
public final class MeasuredBroker implements AutoCloseable {
    private static final String ADMIN_TIMEOUT_MS = "180000";
    private static final int IDLE_TOPIC_PARTITIONS = 1000;
    private static final long SHORT_WARM_UP_BYTES = 3L << 30;

    private final Peer peer;
    private final int round;
    private final Pace pace;
    private final Findings findings;
    private final List<Node> nodes;
    private final List<BrokerProcess> processes;
    private final Admin admin;
    private final long createdNanos = System.nanoTime();
    private Map<String, String> clientSettings;

    /// @param node a running node
    MeasuredBroker(Peer peer, int round, Pace pace, Findings findings, Node node) {
        this(peer, round, pace, findings, List.of(node));
    }

    /// @param cluster running nodes with consecutive IDs starting at 1
    MeasuredBroker(Peer peer, int round, Pace pace, Findings findings, Cluster cluster) {
        this(peer, round, pace, findings, cluster.members().stream().map(Member::node).toList());
    }

    private MeasuredBroker(Peer peer, int round, Pace pace, Findings findings, List<Node> nodes) {
        this.peer = peer;
        this.round = round;
        this.pace = pace;
        this.findings = findings;
        this.nodes = List.copyOf(nodes);
        this.processes =
                nodes.stream().map(node -> new BrokerProcess(node.process().pid())).toList();
        this.clientSettings = Map.of("bootstrap.servers", node().bootstrap());
        this.admin =
                Admin.create(
                        Map.of(
                                "bootstrap.servers", node().bootstrap(),
                                "default.api.timeout.ms", ADMIN_TIMEOUT_MS,
                                "request.timeout.ms", ADMIN_TIMEOUT_MS));
    }

    public Peer peer() {
        return peer;
    }

    public Pace pace() {
        return pace;
    }

    /// Returns the node, or the first node of a cluster.
    public Node node() {
        return nodes.getFirst();
    }

    Node lastNode() {
        return nodes.getLast();
    }

    /// Returns the process of [#node].
    public BrokerProcess process() {
        return processes.getFirst();
    }

    /// Returns the total CPU time of all nodes so far.
    ProcessorTime cpuTime() {
        return processes.stream()
                .map(BrokerProcess::cpuTime)
                .reduce(ProcessorTime::plus)
                .orElseThrow();
    }

    /// Returns the time for which the nodes have been available to workloads.
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - createdNanos);
    }

    /// Returns the total resident set of all nodes.
    double residentMib() {
        return processes.stream().mapToDouble(BrokerProcess::residentMib).sum();
    }

    public Admin admin() {
        return admin;
    }

    /// Returns the settings with which a workload's Java clients connect.
    Map<String, String> clientSettings() {
        return clientSettings;
    }

    void clientSettings(Map<String, String> settings) {
        clientSettings = Map.copyOf(settings);
    }

    /// Runs a workload, and records a rejected measurement if it fails.
    void runWorkload(Workload work) {
        try {
            work.run(this);
        } catch (MeasurementRejectedException | RuntimeException | AssertionError e) {
            reject(work.name(), e);
        }
    }

    /// Records that a measurement has failed, which hides its figures of all rounds.
    void reject(String work, Throwable cause) {
        findings.add(
                new RejectedMeasurement(
                        work, peer.key(), round, MeasurementRejectedException.reasonOf(cause)));
    }

    /// Records a figure that is compared between peers.
    public void recordFigure(
            String work, String name, String title, FigureUnit unit, double value) {
        findings.add(new Sample(new Figure(work, name, title, unit), peer.key(), round, value));
    }

    /// Records a figure that is displayed but not compared.
    public void recordDetail(
            String work, String name, String title, FigureUnit unit, double value) {
        findings.add(
                new Sample(new Figure(work, name, title, unit, false), peer.key(), round, value));
    }

    /// Copies a workload's samples from this round to another workload name.
    ///
    /// @return whether there were any samples
    boolean copySamples(String work, String copyName) {
        List<Sample> samples = findings.samples(work, peer.key(), round);
        for (Sample sample : samples) {
            Figure was = sample.figure();
            findings.add(
                    new Sample(
                            new Figure(
                                    copyName, was.name(), was.title(), was.unit(), was.compared()),
                            peer.key(),
                            round,
                            sample.value()));
        }
        return !samples.isEmpty();
    }

    /// Prepares the page cache (see [PageCacheFiller]) and creates a topic for a heavy write load.
    Topic createForLoad(String name, int partitions) {
        return createForLoad(name, partitions, SHORT_WARM_UP_BYTES);
    }

    /// @param bytes how much memory a short warm-up touches
    Topic createForLoad(String name, int partitions, long bytes) {
        if (pace.shortWarmUp()) {
            PageCacheFiller.touch(Home.work(), pace.scaled(bytes, 0));
        } else {
            PageCacheFiller.fill(Home.work());
        }
        return create(name, partitions);
    }

    /// Creates a topic with a replica on every node and leaders assigned round-robin, and waits
    /// until all leaders are ready.
    public Topic create(String name, int partitions) {
        return create(name, partitions, nodes.size());
    }

    /// Like [#create(String, int)], with leaders on the first `leaders` nodes only.
    Topic create(String name, int partitions, int leaders) {
        var result = admin.createTopics(List.of(new NewTopic(name, replicas(partitions, leaders))));
        var id = get(result.topicId(name));
        var topic =
                new Topic(
                        name,
                        new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                        ports(partitions, leaders));
        Await.until("the leaders of topic " + name, () -> isServed(topic));
        return topic;
    }

    /// The admin client retries until every leader responds, but not if the broker that it asks for
    /// the leaders has yet to learn of the topic.
    boolean isServed(Topic topic) {
        try {
            records(topic);
            return true;
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return false;
            }
            throw e;
        }
    }

    /// Creates idle topics.
    ///
    /// @param from the current number of idle partitions
    /// @param to the target number of idle partitions
    void createIdle(int from, int to) {
        for (int created = from; created < to; ) {
            int count = Math.min(IDLE_TOPIC_PARTITIONS, to - created);
            Topic _ = create("idle-" + created, count);
            created += count;
        }
    }

    private Map<Integer, List<Integer>> replicas(int partitions, int leaders) {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            List<Integer> ids = new ArrayList<>();
            for (int place = 0; place < nodes.size(); place++) {
                ids.add(1 + (partition % leaders + place) % nodes.size());
            }
            replicas.put(partition, ids);
        }
        return replicas;
    }

    private List<Integer> ports(int partitions, int leaders) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> nodes.get(partition % leaders).port())
                .toList();
    }

    /// Creates a SCRAM user, and waits until the broker lists it.
    void addUser(UserScramCredentialUpsertion user) {
        get(admin.alterUserScramCredentials(List.of(user)).all());
        Await.until(
                "user " + user.user(),
                () -> get(admin.describeUserScramCredentials().users()).contains(user.user()));
    }

    /// Changes a cluster-wide broker config.
    void configure(ConfigEntry entry, AlterConfigOp.OpType type) {
        alter(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(new AlterConfigOp(entry, type)));
    }

    void configure(Topic topic, Map<String, String> configs) {
        List<AlterConfigOp> changes =
                configs.entrySet().stream()
                        .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
                        .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                        .toList();
        alter(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), changes);
    }

    private void alter(ConfigResource resource, List<AlterConfigOp> changes) {
        get(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    }

    public void delete(Topic topic) {
        get(admin.deleteTopics(List.of(topic.name())).all());
    }

    /// Returns the total number of records in the topic.
    public long records(Topic topic) {
        return endOffsets(topic).stream().mapToLong(ListOffsetsResultInfo::offset).sum();
    }

    /// Returns the highest leader epoch of the topic's partitions.
    int leaderEpoch(Topic topic) {
        return endOffsets(topic).stream()
                .mapToInt(end -> end.leaderEpoch().orElseThrow())
                .max()
                .orElseThrow();
    }

    private Collection<ListOffsetsResultInfo> endOffsets(Topic topic) {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (int partition = 0; partition < topic.partitions(); partition++) {
            latest.put(new TopicPartition(topic.name(), partition), OffsetSpec.latest());
        }
        return get(admin.listOffsets(latest).all()).values();
    }

    /// @throws MeasurementRejectedException if the number of records in the topic differs from
    ///   `acknowledged`
    void checkRecords(Topic topic, long acknowledged) throws MeasurementRejectedException {
        long found = records(topic);
        if (found != acknowledged) {
            throw new MeasurementRejectedException(
                    "%d records were acknowledged, but topic %s has %d"
                            .formatted(acknowledged, topic.name(), found));
        }
    }

    /// Like [#checkRecords], and also requires that every node is in every ISR.
    void checkReplicated(Topic topic, long acknowledged) throws MeasurementRejectedException {
        checkRecords(topic, acknowledged);
        if (!hasIsrSize(topic.name(), nodes.size())) {
            throw new MeasurementRejectedException("a follower left an ISR of " + topic.name());
        }
    }

    /// Returns whether the ISR of each partition has this size.
    boolean hasIsrSize(String topic, int size) {
        return get(admin.describeTopics(List.of(topic)).allTopicNames()).values().stream()
                .flatMap(description -> description.partitions().stream())
                .allMatch(partition -> partition.isr().size() == size);
    }

    /// Returns the partition indexes of a topic.
    public static List<Integer> partitions(Topic topic) {
        List<Integer> all = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions(); partition++) {
            all.add(partition);
        }
        return all;
    }

    /// Waits for the result of an admin call.
    ///
    /// @throws IllegalStateException if the call fails
    public static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /// Sleeps for the given time. The benchmark observes a process over time, so there is no event
    /// to wait for.
    public static void pause(Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        for (long left = duration.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(5));
    }
}

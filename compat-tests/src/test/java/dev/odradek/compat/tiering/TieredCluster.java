package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.store.AivenPlugin;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import dev.odradek.compat.traffic.Transactor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Three nodes with two tiered topics under stock clients, one of them transactional. Segments roll
/// every few seconds, and leave the disks soon after they are copied.
final class TieredCluster implements AutoCloseable {
    static final long SEED = Long.getLong("seed", 1);

    private static final Traffic.Plan PLAN = Traffic.Plan.batched("tiered");
    private static final String TRANSACTIONAL = "tiered-transactions";
    private static final List<String> TOPICS = List.of(PLAN.topic(), TRANSACTIONAL);
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "rlmm.config.remote.log.metadata.topic.num.partitions", "3",
                    "remote.log.manager.task.interval.ms", "1000",
                    "remote.log.manager.task.retry.backoff.max.ms", "2000",
                    "log.retention.check.interval.ms", "500",
                    "log.initial.task.delay.ms", "500",
                    "log.segment.delete.delay.ms", "1000",
                    "log.local.retention.ms", "1000",
                    "log.cleaner.dedupe.buffer.size", "8000000",
                    "broker.session.timeout.ms", "6000",
                    "broker.heartbeat.interval.ms", "1000");

    private final S3Proxy store;
    private final Cluster cluster;
    private final Topics topics;
    private final Traffic traffic;
    private final Transactor transactor;

    private TieredCluster(S3Proxy store, Cluster cluster) {
        this.store = store;
        this.cluster = cluster;
        this.topics = new Topics(cluster.bootstrap());
        this.traffic = Traffic.start(cluster, PLAN, SEED);
        this.transactor =
                Transactor.start(
                        cluster.bootstrap(), TRANSACTIONAL, Clients.of(cluster.bootstrap()));
        for (String topic : TOPICS) {
            topics.set(topic, "segment.ms", "3000");
            topics.set(topic, "remote.storage.enable", "true");
        }
    }

    /// Formats and starts the nodes and their clients.
    ///
    /// @param storeSettings the settings that select the store
    static TieredCluster start(
            String name, S3Proxy store, Map<String, String> storeSettings, Kind... kinds) {
        return start(name, store, storeSettings, Home.checkout(), _ -> Map.of(), kinds);
    }

    /// @param home the installation that runs the Odradek nodes
    /// @param nodeSettings further settings by node ID
    static TieredCluster start(
            String name,
            S3Proxy store,
            Map<String, String> storeSettings,
            Path home,
            IntFunction<Map<String, String>> nodeSettings,
            Kind... kinds) {
        System.out.println(name + " with -Dseed=" + SEED);
        IntFunction<Map<String, String>> settings =
                id -> {
                    var all = new HashMap<>(SETTINGS);
                    all.putAll(storeSettings);
                    all.putAll(nodeSettings.apply(id));
                    return all;
                };
        var cluster = Cluster.create(name, Shape.combined(3), settings, port -> port);
        try {
            cluster.members()
                    .forEach(member ->
                            S3Proxy.withoutInstanceMetadata(member.node()).odradekHome(home));
            cluster.of(Kind.ODRADEK);
            if (List.of(kinds).contains(Kind.KAFKA)) {
                cluster.members().forEach(member -> AivenPlugin.installKafkaOn(member.node()));
                cluster.format(AivenPlugin.FORMAT_ARGUMENTS.toArray(String[]::new));
            } else {
                cluster.format();
            }
            cluster.of(kinds).start();
            return new TieredCluster(store, cluster);
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    List<Member> members() {
        return cluster.members();
    }

    String bootstrap() {
        return cluster.bootstrap();
    }

    Traffic traffic() {
        return traffic;
    }

    /// Waits until the records written so far have left the disks of their leaders.
    void awaitTiered() {
        for (int partition = 0; partition < PLAN.partitions(); partition++) {
            awaitTiered(PLAN.topic(), partition);
        }
        awaitTiered(TRANSACTIONAL, 0);
    }

    private void awaitTiered(String topic, int partition) {
        long end = topics.end(topic, partition);
        var _ =
                Await.until(
                        "%s-%d to leave the disk up to offset %d".formatted(topic, partition, end),
                        () -> topics.localStart(topic, partition),
                        start -> start >= end);
    }

    /// Waits until the replicas have caught up and the preferred ones lead, and checks the clients.
    void awaitHealthy(String when) {
        topics.awaitNoneUnderReplicated(Duration.ofMinutes(3));
        topics.electPreferredLeaders();
        traffic.awaitFlow();
        transactor.awaitCommit();
        traffic.check(when);
    }

    /// Restarts one node at a time, after `install` has changed its software. The first also loses
    /// its replicas, and restarts them from segments that its predecessors copied.
    void replaceAll(Consumer<Member> install) {
        awaitTiered();
        for (Member member : members()) {
            member.stop();
            if (member.id() == 1) {
                deleteReplicas(member);
            }
            install.accept(member);
            member.start();
            awaitHealthy("after " + member + " took over");
        }
    }

    /// Deletes a stopped node's replicas of the tiered topics, so that it has to restart them from
    /// the remote tier.
    void deleteReplicas(Member member) {
        Path data = member.node().dataDirectory();
        Folders.walk(data).stream()
                .filter(path -> data.equals(path.getParent()))
                .filter(path -> path.getFileName().toString().startsWith(PLAN.topic()))
                .forEach(Folders::deleteTree);
    }

    /// Stops the clients, and reads every acknowledged record again from offset 0.
    Figures finish(String title) throws InterruptedException {
        awaitTiered();
        int transactions = transactor.finish();
        Traffic.Outcome outcome = traffic.finish();
        assertThat(IntStream.range(0, PLAN.partitions()))
                .allSatisfy(
                        partition -> assertThat(topics.start(PLAN.topic(), partition)).isZero());
        return outcome.addTo(new Figures(title, ""))
                .row("transactions", transactions)
                .row("objects", store.keys().size());
    }

    /// Waits until the bucket holds exactly the objects of the finished copies, and until it is
    /// empty after the topics are deleted.
    void awaitNoOrphans() {
        var _ =
                Await.until(
                        "the bucket to match the remote log metadata",
                        this::mismatchedKeys,
                        Set::isEmpty);
        TOPICS.forEach(topics::delete);
        var _ = Await.until("an empty bucket", store::keys, List::isEmpty);
    }

    private Set<String> mismatchedKeys() {
        Set<String> cataloged = CatalogedObjects.read(cluster.bootstrap());
        var mismatched = new TreeSet<String>();
        for (String key : store.keys()) {
            if (!cataloged.remove(key)) {
                mismatched.add("orphan " + key);
            }
        }
        cataloged.forEach(key -> mismatched.add("missing " + key));
        return mismatched;
    }

    @Override
    public void close() {
        try (cluster;
                traffic) {
            transactor.close();
        }
    }
}

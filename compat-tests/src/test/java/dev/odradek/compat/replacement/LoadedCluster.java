package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Changes;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import dev.odradek.compat.traffic.Transactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A cluster whose nodes are replaced one at a time while stock clients use it: producers with
/// `acks=all`, a reader, a consumer group of each available protocol, a transactional producer that
/// is subject to [AccessControl], and an admin client. No client is restarted.
final class LoadedCluster implements AutoCloseable {
    private static final long SEED = Long.getLong("seed", 1);
    private static final String TRANSACTIONAL = "transactional";

    private final Cluster cluster;
    private final AccessControl access;
    private final Topics topics;
    private final Transactor transactor;
    private final Traffic traffic;
    private final Changes changes;
    private final boolean reloadsCoordinators;
    private boolean createsTopicsDuringOutages = true;

    private LoadedCluster(Cluster cluster, AccessControl access, KafkaRelease features) {
        this.reloadsCoordinators = !features.isAtLeast("3.6");
        this.cluster = cluster;
        this.access = access;
        this.topics = new Topics(cluster.bootstrap());
        var user = access.addUser(cluster, TRANSACTIONAL);
        var plan = Traffic.Plan.batched("replaced");
        // This waits for every broker to lead a new partition, so all of them know the user.
        this.traffic =
                features.isAtLeast("4.0")
                        ? Traffic.start(cluster, plan, SEED)
                        : Traffic.startWithClassicGroup(cluster, plan, SEED);
        this.transactor = Transactor.start(cluster.bootstrap(), TRANSACTIONAL, user);
        this.changes = Changes.start(cluster.bootstrap(), Duration.ofSeconds(5));
    }

    /// Formats and starts a cluster, and starts its clients.
    ///
    /// @param features the Kafka release whose features `software` has
    static LoadedCluster start(String name, Shape shape, Software software, KafkaRelease features) {
        var access = new AccessControl(features.isAtLeast("3.5"));
        var settings = access.settings();
        settings.put("log.cleaner.dedupe.buffer.size", "8000000");
        // Both implementations then start from each other's snapshots.
        settings.put("metadata.log.max.record.bytes.between.snapshots", "5000");
        var cluster = Cluster.create(name, shape, settings);
        try {
            cluster.members().forEach(software::installOn);
            cluster.format(access.formatArguments().toArray(String[]::new)).start();
            return new LoadedCluster(cluster, access, features);
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    String bootstrap() {
        return cluster.bootstrap();
    }

    /// For a controller that assigns no replicas to a stopped broker.
    void createNoTopicsDuringOutages() {
        createsTopicsDuringOutages = false;
    }

    /// Replaces every node. Brokers go first and the active controller last, so that the new
    /// brokers work under the old controller, and then in a mixed quorum.
    void replaceAll(Software successor) {
        awaitProgress("before the replacement");
        List<Member> remaining = new ArrayList<>(cluster.members());
        boolean hasRunUnderOldController = false;
        while (!remaining.isEmpty()) {
            int active = topics.activeController();
            hasRunUnderOldController |=
                    remaining.contains(cluster.member(active))
                            && !remaining.containsAll(cluster.brokers());
            Member next =
                    Collections.min(
                            remaining,
                            Comparator.comparing((Member member) -> member.id() == active)
                                    .thenComparing(member -> !member.role().isBroker()));
            replace(next, successor);
            remaining.remove(next);
        }
        assertThat(hasRunUnderOldController)
                .as("a replaced broker ran under a controller that was not replaced")
                .isTrue();
    }

    private void replace(Member member, Software successor) {
        Set<String> knownTopics = topics.names();
        var _ = access.addUser(cluster, "user-of-process-" + member.pid());
        changeIsr(member::stop);
        checkLog(member);
        if (createsTopicsDuringOutages) {
            // If the node is a broker, one of the three replicas is assigned to it in its absence.
            topics.create("without-process-" + member.pid(), 1, Map.of());
        }
        awaitProgress("while " + member + " is stopped");
        successor.installOn(member);
        changeIsr(() -> {
            member.start();
            topics.awaitInSync(knownTopics, Duration.ofMinutes(2));
            topics.electPreferredLeaders();
        });
        awaitProgress("after " + member + " took over");
        access.check(cluster);
    }

    /// Kafka before 3.6 reloads a transaction coordinator when the ISR of its partition changes. If
    /// it is sending markers then, it may never complete the transaction, also in a cluster without
    /// Odradek.
    private void changeIsr(Runnable change) {
        if (reloadsCoordinators) {
            transactor.whileOpen(change);
        } else {
            change.run();
        }
    }

    /// Fails if a node had a request that it could not encode for its peer.
    private static void checkLog(Member member) {
        assertThat(member.node().process().out().lines())
                .as("the log of %s", member)
                .filteredOn(line -> line.contains(" WARN ") && line.contains(" was not sent"))
                .isEmpty();
    }

    private void awaitProgress(String when) {
        traffic.awaitFlow();
        transactor.awaitCommit();
        traffic.check(when);
    }

    /// The work that the cluster acknowledged, all of which was found again.
    record Verified(long records, int transactions) {}

    /// Stops the clients, and checks that nothing acknowledged was lost, duplicated or reordered.
    Verified finish() throws InterruptedException {
        awaitProgress("at the end");
        var _ = changes.finish();
        int transactions = transactor.finish();
        return new Verified(traffic.finish().acknowledged(), transactions);
    }

    @Override
    public void close() {
        try (cluster;
                traffic;
                transactor) {
            changes.close();
        }
    }
}

package dev.odradek.compat.mirror;

import static dev.odradek.compat.mirror.MirrorUser.APPLICATION;
import static dev.odradek.compat.mirror.MirrorUser.APPLICATION_ACLS;
import static dev.odradek.compat.mirror.MirrorUser.LOGIN;
import static dev.odradek.compat.mirror.Operator.ACLS;
import static dev.odradek.compat.mirror.Operator.CHECK;
import static dev.odradek.compat.mirror.Operator.COMPARE;
import static dev.odradek.compat.mirror.Operator.COPY;
import static dev.odradek.compat.mirror.Operator.LOST;
import static dev.odradek.compat.mirror.Operator.SWITCH;
import static dev.odradek.compat.mirror.Operator.WATCH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Follows `docs/operating/mirroring.md` under load, with Apache Kafka as the source.
/// `-Dodradek.crash.kills` sets the number of kills in the tests that have any.
@Tag("long")
class MirroringPageIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int KILLS = Integer.getInteger("odradek.crash.kills", 3);

    @Test
    void coversEverySectionWithCommands() throws IOException {
        assertThat(Page.read("operating/mirroring.md").headings())
                .containsExactly(CHECK, ACLS, COPY, WATCH, COMPARE, SWITCH, LOST);
    }

    @Test
    void movesFromOldestSupportedRelease() throws Exception {
        moveFromZooKeeper(new KafkaRelease("2.1.1"), 1, 1, 0);
    }

    @Test
    void movesFromZooKeeperAcrossKills() throws Exception {
        moveFromZooKeeper(SourceCluster.LAST_OF_2, 2, 3, KILLS);
    }

    /// The target's defaults are one replica, and its only ACLs are those of the mirror's user.
    @Test
    void movesFromSecuredClusterAcrossKills() throws Exception {
        var user = MirrorUser.create();
        var settings = new HashMap<>(user.brokerSettings());
        settings.putAll(Kills.SHORT_SESSIONS);
        var thin = new HashMap<>(settings);
        thin.putAll(Map.of("default.replication.factor", "1", "min.insync.replicas", "1"));
        List<String> addUsers = MirrorUser.addUsers();
        try (var source = SourceCluster.withKraft("mirror-secured-source", 3, settings, addUsers);
                var target = Cluster.create("mirror-secured-target", Shape.combined(3), thin)) {
            source.start();
            // A clean exit writes the class data archive, which shortens each restart.
            source.broker(1).stop().start(Kind.KAFKA);
            target.format(addUsers.toArray(String[]::new)).start();
            moveWithStreams(source, target, user);
        }
    }

    /// The property names the directory in which `.ci/released` has built the released versions.
    @Test
    @EnabledIfSystemProperty(named = "odradek.released", matches = ".+")
    void continuesAndStopsMirrorOfReleasedVersion() throws Exception {
        Path released = Home.released("380e5f86d");
        try (var source =
                        SourceCluster.withZooKeeper(
                                "mirror-released-source", SourceCluster.LAST_OF_2, 1);
                var target =
                        Cluster.create(
                                "mirror-released-target", Shape.combined(3), Kills.SHORT_SESSIONS);
                var operator = new Operator(source, target.bootstrap())) {
            source.start();
            target.members().forEach(member -> member.node().odradekHome(released));
            target.format().start();
            operator.use(released);
            try (var load = new SourceLoad(source, SEED)) {
                load.advance();
                startCopy(target, operator, load);

                for (Member member : target.members()) {
                    member.stop().node().odradekHome(Home.checkout());
                    member.start();
                    new Topics(target.bootstrap()).awaitNoneUnderReplicated(Duration.ofMinutes(2));
                    load.advance();
                    load.awaitCopy(target.bootstrap(), operator);
                }
                operator.killCopier();
                operator.use(Home.checkout());
                startCopy(target, operator, load);

                switchClients(source, target, operator, load);
            }
        }
    }

    private static void moveWithStreams(SourceCluster source, Cluster target, MirrorUser user)
            throws Exception {
        List<Node> from = source.brokers();
        List<Node> to = target.members().stream().map(Member::node).toList();
        MirrorUser.grant(from, MirrorUser.SOURCE_ACLS);
        MirrorUser.grant(from, APPLICATION_ACLS);
        MirrorUser.grant(to, MirrorUser.TARGET_ACLS);
        try (var operator =
                        new Operator(
                                source.directory(),
                                user.client(LOGIN, from),
                                user.client(LOGIN, to));
                var streams = new StreamsLoad(source);
                var load = new SourceLoad(source, SEED)) {
            streams.start("before", source.bootstrap(), user.client(APPLICATION, from));
            load.advance();
            operator.follow(CHECK, ACLS);
            to.forEach(node -> MirrorUser.awaitAcls(node, APPLICATION_ACLS));
            startCopy(target, operator, load);
            assertReplicated(target, OrderCounts.INPUT);
            new Kills(source, target, operator, load, streams::feed).run(KILLS, SEED);

            operator.killCopier();
            streams.awaitPurge();
            operator.follow(COPY, WATCH);

            streams.finish();
            switchClients(source, target, operator, load);
            streams.start("after", target.bootstrap(), user.client(APPLICATION, to));
            streams.finish();
            assertKafkaCanReplaceNode(target, load);
        }
    }

    private static void assertReplicated(Cluster target, String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = Clients.of(target.bootstrap()).admin()) {
            assertThat(admin.describeTopics(List.of(topic)).allTopicNames().get().values())
                    .flatMap(TopicDescription::partitions)
                    .allMatch(partition -> partition.replicas().size() == 3);
            assertThat(admin.describeConfigs(List.of(resource)).all().get().values())
                    .map(configs -> configs.get("min.insync.replicas").value())
                    .containsExactly("2");
        }
    }

    private static void moveFromZooKeeper(
            KafkaRelease release, int sourceNodes, int targetNodes, int kills) throws Exception {
        String name = "mirror-" + release.version();
        try (var source = SourceCluster.withZooKeeper(name + "-source", release, sourceNodes);
                var target =
                        Cluster.create(
                                name + "-target",
                                Shape.combined(targetNodes),
                                Kills.SHORT_SESSIONS);
                var operator = new Operator(source, target.bootstrap())) {
            source.start();
            target.format().start();
            try (var load = new SourceLoad(source, SEED)) {
                load.advance();
                operator.follow(CHECK);
                startCopy(target, operator, load);
                new Kills(source, target, operator, load, () -> {}).run(kills, SEED);
                switchClients(source, target, operator, load);
                assertKafkaCanReplaceNode(target, load);
            }
        }
    }

    private static void startCopy(Cluster target, Operator operator, SourceLoad load) {
        load.awaitCompaction();
        operator.follow(COPY, WATCH);
        load.awaitCopy(target.bootstrap(), operator);
    }

    /// Shuts down the load, stops the mirror, and verifies the target without the source.
    private static void switchClients(
            SourceCluster source, Cluster target, Operator operator, SourceLoad load)
            throws Exception {
        load.advance();
        operator.follow(COMPARE);
        Contents original = load.finish();

        operator.switchClients();
        operator.follow(COMPARE);

        load.assertSameBounds(target.bootstrap());
        source.kill();
        load.assertSameRecords(target.bootstrap(), original);
        load.assertGroupContinues(target.bootstrap(), original);
        load.assertWritable(target.bootstrap());
    }

    private static void assertKafkaCanReplaceNode(Cluster target, SourceLoad load) {
        Contents before = load.read(target.bootstrap());
        var topics = new Topics(target.bootstrap());

        target.member(1).stop().become(Kind.KAFKA).start();
        topics.awaitInSync(topics.names(), Duration.ofMinutes(2));
        topics.electPreferredLeaders();

        load.assertSameRecords(target.bootstrap(), before);
        load.assertWritable(target.bootstrap());
    }
}

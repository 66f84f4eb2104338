package dev.odradek.compat.mirror;

import static dev.odradek.compat.mirror.Operator.ACLS;
import static dev.odradek.compat.mirror.Operator.CHECK;
import static dev.odradek.compat.mirror.Operator.COPY;
import static dev.odradek.compat.mirror.Operator.LOST;
import static dev.odradek.compat.mirror.Operator.SWITCH;
import static dev.odradek.compat.mirror.Operator.WATCH;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows `docs/operating/mirroring.md` under load, with Apache Kafka as the source.
/// `-Dodradek.crash.kills` sets the number of kills in the tests that have any.
@Tag("long")
class MirroringPageIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int KILLS = Integer.getInteger("odradek.crash.kills", 3);

    @Test
    void coversEverySectionWithCommands() throws IOException {
        assertThat(Page.read("operating/mirroring.md").headings())
                .containsExactly(CHECK, COPY, WATCH, ACLS, SWITCH, LOST);
    }

    @Test
    void movesFromOldestSupportedRelease() throws Exception {
        moveFromZooKeeper(new KafkaRelease("2.1.1"), 1, 1, 0);
    }

    @Test
    void movesFromZooKeeperAcrossKills() throws Exception {
        moveFromZooKeeper(SourceCluster.LAST_OF_2, 2, 3, KILLS);
    }

    @Test
    void movesFromSecuredClusterAcrossKills() throws Exception {
        var user = MirrorUser.create();
        var settings = new HashMap<>(user.brokerSettings());
        settings.putAll(Kills.SHORT_SESSIONS);
        List<String> addUser = MirrorUser.LOGIN.addScram();
        try (var source = SourceCluster.withKraft("mirror-secured-source", settings, addUser);
                var target = Cluster.create("mirror-secured-target", Shape.combined(1), settings)) {
            source.start();
            // A clean exit writes the class data archive, which shortens each restart.
            source.broker(1).stop().start(Kind.KAFKA);
            Node node = target.format(addUser.toArray(String[]::new)).start().member(1).node();
            try (var operator =
                    new Operator(
                            source.directory(),
                            user.admit(source.broker(1), MirrorUser.SOURCE_ACLS),
                            user.admit(node, MirrorUser.TARGET_ACLS))) {
                move(
                        source,
                        target,
                        operator,
                        KILLS,
                        () -> {
                            operator.follow(ACLS);
                            MirrorUser.awaitAcls(node, MirrorUser.SOURCE_ACLS);
                        });
            }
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
            move(source, target, operator, kills, () -> {});
        }
    }

    private static void move(
            SourceCluster source, Cluster target, Operator operator, int kills, Runnable copyAcls)
            throws Exception {
        try (var load = new SourceLoad(source, SEED)) {
            load.advance();
            operator.follow(CHECK);
            load.awaitCompaction();
            operator.follow(COPY, WATCH);
            load.awaitCopy(target.bootstrap(), operator);
            new Kills(source, target, operator, load).run(kills, SEED);
            copyAcls.run();
            load.advance();
            Contents original = load.finish();

            operator.switchClients();

            load.assertSameBounds(target.bootstrap());
            source.kill();
            load.assertSameRecords(target.bootstrap(), original);
            load.assertGroupContinues(target.bootstrap(), original);
            load.assertWritable(target.bootstrap());
            assertKafkaCanReplaceNode(target, load);
        }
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

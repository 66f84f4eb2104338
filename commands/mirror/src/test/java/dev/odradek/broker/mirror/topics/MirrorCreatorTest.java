package dev.odradek.broker.mirror.topics;

import static dev.odradek.broker.mirror.cluster.AdministeredCluster.MIN_ISR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.cluster.AdministeredCluster;
import dev.odradek.broker.mirror.cluster.ModelCluster;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.cluster.VirtualLoop;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A replication is written as `factor/minimum ISR`. The source topic `orders` starts with 3/2, and
/// the target with three brokers and the defaults 1/1.
class MirrorCreatorTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final AdministeredCluster source = new AdministeredCluster(loop, true);
    private final AdministeredCluster target = new AdministeredCluster(loop, false);
    private final ModelCluster.Topic orders = source.model.create("orders", 10);

    @BeforeEach
    void replicateSource() {
        source.factors.put("orders", 3);
        source.model.defaults.put(MIN_ISR, "2");
    }

    @ParameterizedTest(name = "{0} on {1} brokers with defaults {2} and option {3} becomes {4}")
    @CsvSource({
        "3/2, 3, 1/1,  , 3/2",
        "2/2, 3, 1/1,  , 2/2",
        "1/2, 3, 1/1,  , 1/1",
        "3/2, 2, 1/1,  , 2/1",
        "3/2, 2, 1/2,  , 2/1",
        "3/2, 1, 1/1,  , 1/1",
        "5/3, 3, 1/1,  , 3/2",
        "1/1, 3, 3/2,  , 3/2",
        "2/1, 3, 3/2,  , 3/2",
        "3/1, 3, 3/2,  , 3/2",
        "2/1, 3, 1/2,  , 2/1",
        "3/2, 3, 3/2, 2, 2/1",
        "1/1, 3, 1/2, 3, 3/2",
    })
    void takesTheSourcesReplicationAsFarAsTheTargetAllows(
            String original,
            int brokers,
            String defaults,
            @Nullable Short option,
            String expected) {
        source.factors.put("orders", Integer.parseInt(original.substring(0, 1)));
        source.model.defaults.put(MIN_ISR, original.substring(2));
        target.model.brokers = brokers;
        target.defaultFactor = Integer.parseInt(defaults.substring(0, 1));
        target.model.defaults.put(MIN_ISR, defaults.substring(2));

        assertThat(create(option)).isEmpty();
        assertThat(replication("orders")).isEqualTo(expected);
    }

    @Test
    void keepsALowMinIsrThatIsSetOnTheSourceTopic() {
        orders.configs.put(MIN_ISR, "1");
        target.model.defaults.put(MIN_ISR, "2");
        create(null);
        assertThat(replication("orders")).isEqualTo("3/1");
    }

    @Test
    void countsABrokerThatIsDown() {
        target.model.brokers = 2;
        target.fencedBrokers = 1;
        create(null);
        assertThat(replication("orders")).isEqualTo("3/2");
    }

    @Test
    void waitsWhileABrokerShutsDown() {
        target.stoppingBrokers = 1;
        assertThat(create(null).get("orders"))
                .contains("Too few brokers. Wait until", "--replication-factor");
        assertThat(target.model.topics).isEmpty();
    }

    @Test
    void waitsForTheBrokersThatTheTargetsDefaultNeeds() {
        target.model.brokers = 1;
        target.defaultFactor = 3;
        assertThat(create(null).get("orders")).contains("INVALID_REPLICATION_FACTOR");

        assertThat(create((short) 1)).isEmpty();
    }

    @Test
    void neverReducesTheFactorOfTheOption() {
        assertThat(create((short) 4).get("orders")).contains("INVALID_REPLICATION_FACTOR");
    }

    @Test
    void meetsAPolicyThatRejectsTheDefaults() {
        target.policy = (factor, configs) -> factor == 3 && configs.containsKey(MIN_ISR);
        create(null);
        assertThat(replication("orders")).isEqualTo("3/2");
    }

    @Test
    void setsTheMinIsrIfAPolicyHidesTheDefaults() {
        source.factors.put("orders", 2);
        source.model.defaults.put(MIN_ISR, "1");
        target.model.defaults.put(MIN_ISR, "2");
        target.policy = (factor, _) -> factor > 1;
        create(null);
        assertThat(replication("orders")).isEqualTo("2/1");
    }

    @Test
    void takesTheMostThatAPolicyAllows() {
        target.policy = (factor, _) -> factor <= 2;
        create(null);
        assertThat(replication("orders")).isEqualTo("2/1");
    }

    @Test
    void keepsTheFactorIfAPolicyRejectsOnlyTheMinIsr() {
        target.policy = (_, configs) -> !configs.containsKey(MIN_ISR);
        create(null);
        assertThat(replication("orders")).isEqualTo("3/1");
    }

    @Test
    void reportsTheFirstErrorOfAPolicyThatRejectsEverything() {
        target.policy = (_, _) -> false;
        assertThat(create(null).get("orders")).contains("Not with factor 3");
    }

    @Test
    void findsTheDefaultsAlthoughTheFirstMirrorExists() {
        source.model.create("payments", 0);
        source.factors.put("payments", 2);
        target.model.create("orders", 0);
        target.defaultFactor = 3;
        assertThat(create(null)).isEmpty();
        assertThat(replication("payments")).isEqualTo("3/2");
    }

    @ParameterizedTest
    @CsvSource({"1, true, 3/2", "2, false, 3/2", "1, false, 5/2"})
    void ignoresTheExtraReplicasOfAReassignmentIfItCanTellThem(
            int partitions, boolean isListed, String expected) {
        target.model.brokers = 6;
        orders.partitions = partitions;
        source.moving.put("orders", 2);
        source.listsReassignments = isListed;
        create(null);
        assertThat(replication("orders")).isEqualTo(expected);
    }

    @Test
    void replicatesLaterTopicsAndKeepsLocalChanges() {
        try (var follower =
                new TopicFollower(
                        source.connect(),
                        target.connect(),
                        loop,
                        Selection.ALL,
                        0,
                        new SplittableRandom(1),
                        null)) {
            await(follower.follow());
            target.model.topic("orders").configs.put(MIN_ISR, "1");
            source.model.create("later", 0);
            source.factors.put("later", 3);
            for (int round = 0; round < 4; round++) {
                await(follower.follow());
            }
        }
        assertThat(replication("later")).isEqualTo("3/2");
        assertThat(replication("orders")).isEqualTo("3/1");
    }

    /// Mirrors all topics of the source, and returns the obstacles.
    private Map<String, String> create(@Nullable Short factor) {
        RemoteCluster from = source.connect();
        RemoteCluster to = target.connect();
        await(to.refresh());
        var changes = new TopicChanges(from, to, factor);
        Map<String, TopicConfigs> originals =
                await(MirroredTopics.configs(from, Selection.ALL)).values();
        originals.forEach((name, configs) ->
                changes.create(name, from.view(), configs, new SplittableRandom(1), 0));
        await(changes.apply());
        return changes.obstacles;
    }

    private String replication(String topic) {
        int factor = target.factors.getOrDefault(topic, 0);
        String minIsr =
                target.model
                        .topic(topic)
                        .configs
                        .getOrDefault(MIN_ISR, target.model.defaults.get(MIN_ISR));
        return factor + "/" + Math.min(factor, Integer.parseInt(minIsr));
    }

    private <T> T await(CompletableFuture<T> result) {
        loop.runFor(1_000);
        assertThat(result).isDone();
        return result.join();
    }
}

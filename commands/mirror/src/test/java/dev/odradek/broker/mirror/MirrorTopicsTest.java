package dev.odradek.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.mirror.topics.TopicFollower;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicMirror.Stage;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirrorTopicsTest extends TwoClusters {
    @Test
    void followsTopicsAndPartitionsExceptInternalOnes() {
        source.create("__consumer_offsets", 1);
        source.create("__remote_log_metadata", 1);
        run();
        source.create("_schemas", 3);
        orders.partitions = 4;
        settle();
        assertThat(target.topics).containsOnlyKeys("orders", "_schemas");
        assertThat(target.topic("orders").partitions).isEqualTo(4);
        assertThat(target.topic("_schemas").end).isEqualTo(3);
        assertThat(state("orders").firstEpoch()).isEqualTo(7 + (1 << 20));
    }

    @Test
    void keepsSourceDefaultsAndAdaptsWhatTheTargetWouldReject() {
        source.defaults.putAll(
                Map.of(
                        "retention.ms",
                        "-1",
                        "cleanup.policy",
                        "compact",
                        "max.message.bytes",
                        "9000000",
                        "flush.ms",
                        "5"));
        orders.configs.putAll(
                Map.of(
                        "segment.bytes",
                        "100",
                        "message.format.version",
                        "0.10.2",
                        "min.insync.replicas",
                        "3",
                        "remote.storage.enable",
                        "true"));
        run();
        stopNow();
        assertThat(target.topic("orders").configs)
                .isEqualTo(
                        Map.of(
                                "retention.ms",
                                "-1",
                                "cleanup.policy",
                                "compact",
                                "max.message.bytes",
                                "9000000",
                                "segment.bytes",
                                "1048576"));
    }

    @Test
    void followsConfigsAndKeepsLocalOnes() {
        orders.configs.put("flush.ms", "5");
        Mirror mirror = run();
        target.topic("orders").configs.put("min.insync.replicas", "2");
        orders.configs.clear();
        orders.configs.putAll(Map.of("retention.ms", "77", "max.message.bytes", "88"));
        settle();
        assertThat(target.topic("orders").configs)
                .containsEntry("retention.ms", "77")
                .containsEntry("max.message.bytes", "0")
                .containsKey("min.insync.replicas")
                .doesNotContainKey("flush.ms");
        assertThat(state("orders").maxMessageBytes()).isEqualTo(88);
        assertThat(mirror.obstacles()).noneMatch(line -> line.startsWith("Topic"));
    }

    /// Kafka pull request 22248.
    @Test
    void haltsIfTheSourceTopicWasRecreated() {
        run().close();
        source.create("orders", 50).configs.put("retention.ms", "1");
        run();
        assertThat(state("orders").haltReason()).contains("recreated");
        assertThat(target.topic("orders").end).isEqualTo(10);
        assertThat(target.topic("orders").configs).doesNotContainKey("retention.ms");
    }

    @Test
    void haltsIfATopicWithoutAnIdWasRecreatedWithFewerPartitions() {
        orders.id = Uuid.ZERO;
        orders.partitions = 2;
        run();
        source.create("orders", 10).id = Uuid.ZERO;
        settle();
        assertThat(state("orders").haltReason()).contains("fewer partitions");
    }

    @Test
    void haltsIfATopicWithoutAnIdHasLowerEpochsThanAtTheCreation() {
        orders.id = Uuid.ZERO;
        run().close();
        var mirror =
                TopicMirror.copying(source.id, Uuid.ZERO, -1, 1, 8 + TopicMirror.EPOCH_DISTANCE);
        target.topic("orders").configs.put(TopicMirror.CONFIG, mirror.toString());
        assertThat(run().copier().uncopiedTopics()).containsExactly("orders");
        assertThat(state("orders").haltReason()).contains("leader epochs are lower");
    }

    @Test
    void keepsTheLowerTombstoneRetentionUntilTheCopyHasPassedTheChange() {
        orders.configs.putAll(Map.of("cleanup.policy", "compact", "delete.retention.ms", "900000"));
        run().close();
        orders.configs.putAll(Map.of("cleanup.policy", "delete", "delete.retention.ms", "9000000"));
        source.accepts = request -> !(request instanceof FetchRequest);
        Mirror mirror = run();
        assertThat(target.topic("orders").configs)
                .containsEntry("cleanup.policy", "delete")
                .containsEntry("delete.retention.ms", "900000");
        assertThat(mirror.obstacles())
                .anyMatch(line -> line.contains("higher delete.retention.ms"));
        source.accepts = _ -> true;
        settle();
        assertThat(target.topic("orders").configs).containsEntry("delete.retention.ms", "9000000");
    }

    @Test
    void copiesALowerTombstoneRetentionWhileTheCopyIsBlocked() {
        orders.configs.put("delete.retention.ms", "900000");
        run();
        source.accepts = request -> !(request instanceof FetchRequest);
        orders.configs.put("delete.retention.ms", "1000");
        settle();
        assertThat(target.topic("orders").configs).containsEntry("delete.retention.ms", "1000");
    }

    @Test
    void haltsIfTheSourceTopicWasDeleted() {
        run();
        source.topics.clear();
        loop.runFor(40_000);
        assertThat(state("orders").haltReason()).contains("deleted");
    }

    @Test
    void doesNotHaltForAWrongSource() {
        run().close();
        source.id = "other";
        assertThat(run().obstacles()).anyMatch(line -> line.contains("source is cluster other"));
        assertThatThrownBy(this::stopAsPlanned).hasMessageContaining("Correct --source");
        assertThat(state("orders").stage()).isEqualTo(Stage.COPYING);
    }

    @Test
    void doesNotHaltWhileARestartedSourceKnowsNoTopics() {
        run();
        source.topics.clear();
        settle();
        source.accepts = _ -> false;
        loop.runFor(60_000);
        source.accepts = _ -> true;
        settle();
        source.topics.put("orders", orders);
        loop.runFor(60_000);
        assertThat(state("orders").stage()).isEqualTo(Stage.COPYING);
    }

    @Test
    void storesTheCreationTime() {
        long beforeMs = loop.wallMs();
        run();
        assertThat(state("orders").createdMs()).isBetween(beforeMs, loop.wallMs());
    }

    @Test
    void doesNotHaltForStaleMetadataOrAMissingPermission() {
        var bills = source.create("bills", 1);
        run();
        orders.isUnknownToOneBroker = true;
        bills.isForbidden = true;
        settle();
        assertThat(List.of(state("orders"), state("bills")))
                .allMatch(each -> each.stage() == Stage.COPYING);
    }

    @Test
    void storesAHaltOfTheDataPathAfterAFailure() {
        run();
        target.accepts = request -> !(request instanceof IncrementalAlterConfigsRequest);
        orders.end = 5;
        loop.runFor(60_000);
        target.accepts = _ -> true;
        source.accepts = _ -> false;
        settle();
        assertThat(state("orders").haltReason()).contains("shorter");
    }

    @Test
    void copiesADeletedMirrorAgain() {
        run();
        source.create("orders", 50);
        settle();
        target.topics.clear();
        settle();
        assertThat(state("orders").stage()).isEqualTo(Stage.COPYING);
        assertThat(target.topic("orders").end).isEqualTo(50);
    }

    @Test
    void skipsANameClashUntilItIsResolved() {
        var own = target.create("orders", 0);
        assertThat(run().obstacles()).anyMatch(line -> line.contains("orders is skipped"));
        assertThat(own.configs).isEmpty();
        target.topics.clear();
        settle();
        assertThat(target.topic("orders").end).isEqualTo(10);
    }

    @Test
    void neitherChangesNorRecreatesAStoppedTopic() {
        run();
        stopNow();
        target.requests.clear();
        orders.partitions = 2;
        orders.configs.put("retention.ms", "1");
        source.group("g").put("orders", consumed(4));
        settle();
        target.topics.clear();
        settle();
        assertThat(target.requests).containsOnly(ApiKey.METADATA, ApiKey.DESCRIBE_CONFIGS);
    }

    @Test
    void storesTheCatchUpTimeOncePerMinute() {
        run();
        target.requests.clear();
        loop.runFor(180_000);
        assertThat(Collections.frequency(target.requests, ApiKey.INCREMENTAL_ALTER_CONFIGS))
                .isEqualTo(3);
    }

    @Test
    void waitsForBrokersToListANewMirror() {
        target.unlisted.add("orders");
        Mirror mirror = run();
        assertThat(mirror.obstacles()).noneMatch(line -> line.startsWith("Topic"));
        loop.runFor(30_000);
        assertThat(mirror.obstacles()).anyMatch(line -> line.contains("not listed there"));
        target.unlisted.clear();
        settle();
        assertThat(target.topic("orders").end).isEqualTo(10);
    }

    @Test
    void fillsRequestsWithinTheControllersLimit() {
        IntStream.range(0, 3_000).forEach(i -> source.create("t" + i, 0));
        orders.partitions = 2_000;
        target.accepts =
                request ->
                        !(request instanceof CreatePartitionsRequest grow)
                                || grow.topics().stream().mapToInt(each -> each.count() - 1).sum()
                                        <= 10_000;
        try (var topics =
                new TopicFollower(
                        source.connect(),
                        target.connect(),
                        loop,
                        ALL,
                        0,
                        new SplittableRandom(1),
                        null)) {
            await(topics.follow());
            assertThat(Collections.frequency(target.requests, ApiKey.CREATE_TOPICS)).isEqualTo(3);
            IntStream.range(0, 3_000).forEach(i -> source.topic("t" + i).partitions = 10);
            topics.copier().close();
            await(topics.follow());
        }
        assertThat(target.topics.values()).hasSize(3_001).allMatch(each -> each.partitions >= 10);
    }

    @Test
    void keepsTombstonesAndSegmentsThatRedpandaNeverExpires() {
        source.defaults.put("delete.retention.ms", "-1");
        orders.configs.putAll(Map.of("segment.ms", "-1", "redpanda.remote.write", "true"));
        run();
        stopNow();
        String never = Long.toString(Long.MAX_VALUE / 2);
        assertThat(target.topic("orders").configs)
                .isEqualTo(Map.of("delete.retention.ms", never, "segment.ms", never));
    }
}

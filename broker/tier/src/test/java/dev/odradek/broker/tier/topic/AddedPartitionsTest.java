package dev.odradek.broker.tier.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A Kafka controller has added partitions to `__remote_log_metadata`.
class AddedPartitionsTest extends CatalogFixture {
    private static final int GROWN = 97;

    private final RemotePartitionId orders = topic.createTopic("orders");

    @BeforeEach
    void create() {
        topic.create();
        assertThat(CatalogRecords.partitionOf(orders, GROWN))
                .isGreaterThanOrEqualTo(FakeMetadataTopic.PARTITIONS);
    }

    @Test
    void runningAndNewBrokersContinueWhereTheRecordsAre() {
        RemoteSegment old = copied(orders);
        TopicCatalog running = start(1, orders);
        awaitLoaded(running, orders);

        topic.growTo(GROWN);
        RemoteSegment next = segment(orders);
        await(running.record(next));

        assertThat(segments(running, orders)).containsExactly(old, next);
        assertThat(topic.values(orders)).hasSize(3);
        assertThat(awaitLoaded(start(2, orders), orders)).containsExactly(old, next);
    }

    @Test
    void findsAPartitionThatAKafkaBrokerTiersAfterwards() {
        topic.growTo(GROWN);
        TopicCatalog catalog = start(1, orders);
        assertThat(awaitLoaded(catalog, orders)).isEmpty();

        RemoteSegment copy = copied(orders);
        tasks.runForMs(20_000);

        assertThat(segments(catalog, orders)).containsExactly(copy);
    }

    @Test
    void displacedRecordsRevealTheChangeIfTheSettingWasRaisedToo() {
        RemoteSegment old = copied(orders);
        topic.growTo(GROWN);
        configuredPartitions = GROWN;

        TopicCatalog catalog = start(0, orders);
        tasks.runForMs(1_000);

        assertThat(segments(catalog, orders)).containsExactly(old);
    }

    @Test
    void takesCustodyOfADisplacedPartition() {
        copied(orders);
        topic.growTo(GROWN);
        topic.deleteTopic(orders.topicId());

        TopicCatalog catalog = start(0);

        await(() -> catalog.custody().contains(orders));
    }
}

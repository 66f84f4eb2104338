package dev.odradek.broker.tier.topic;

import static dev.odradek.log.remote.SegmentState.COPY_FINISHED;
import static dev.odradek.log.remote.SegmentState.COPY_STARTED;
import static dev.odradek.log.remote.SegmentState.DELETE_FINISHED;
import static dev.odradek.log.remote.SegmentState.DELETE_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.topic.FakeMetadataTopic.Fault;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicCatalogTest extends CatalogFixture {
    private final RemotePartitionId orders = topic.createTopic("orders");

    @Test
    void recordsTheLifeOfASegmentForAllReplicas() {
        TopicCatalog leader = start(1, orders);
        TopicCatalog follower = start(2, orders);
        RemoteSegment started = segment(orders);
        RemoteSegment finished =
                in(COPY_FINISHED, started).withCustomMetadata(new CustomMetadata(new byte[] {1}));

        await(leader.record(started));
        assertThat(segments(leader, orders)).containsExactly(started);
        await(leader.record(finished));
        assertThat(segments(leader, orders)).containsExactly(finished);

        tasks.runForMs(1_000);
        assertThat(segments(follower, orders)).containsExactly(finished);

        changes.clear();
        var _ = leader.record(in(DELETE_STARTED, finished));
        await(leader.record(in(DELETE_FINISHED, finished)));
        tasks.runForMs(1_000);
        assertThat(segments(follower, orders)).isEmpty();
        assertThat(changes).containsOnly(orders);
    }

    @Test
    void publishesNothingBeforeThePartitionIsLoaded() {
        topic.create();
        List<RemoteSegment> all = Stream.generate(() -> copied(orders)).limit(50).toList();

        assertThat(awaitLoaded(start(1, orders), orders)).containsExactlyElementsOf(all);
        assertThat(changes).containsExactly(orders);
    }

    /// KAFKA-19426: Kafka gave up if the topic could not be created within two minutes.
    @Test
    void createsTheTopicHoweverLongThatTakes() {
        topic.creationError = ErrorCode.INVALID_REPLICATION_FACTOR;
        TopicCatalog catalog = start(1, orders);
        assertThat(awaitFailure(catalog.latest(orders)))
                .hasMessageContaining("does not exist")
                .hasMessageContaining("Start more brokers");
        tasks.runForMs(3_600_000);
        var recorded = catalog.record(segment(orders));

        topic.creationError = ErrorCode.NONE;

        await(recorded);
        assertThat(topic.created).isNotNull();
    }

    /// KAFKA-16105: after a reassignment, Kafka did not read the records that it had skipped.
    @Test
    void findsOlderRecordsOfAPartitionThatIsAssignedLater() {
        topic.create();
        RemotePartitionId moved = neighborOf(orders);
        var own = new ArrayList<RemoteSegment>();
        var others = new ArrayList<RemoteSegment>();
        for (int i = 0; i < 20; i++) {
            own.add(copied(orders));
            others.add(copied(moved));
        }
        topic.append(in(DELETE_STARTED, own.getFirst()), in(DELETE_FINISHED, own.removeFirst()));
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);
        changes.clear();

        catalog.assign(Set.of(), Set.of(moved));

        assertThat(awaitLoaded(catalog, moved)).containsExactlyElementsOf(others);
        assertThat(segments(catalog, orders)).containsExactlyElementsOf(own);
        assertThat(changes).containsExactly(moved);
    }

    @Test
    void loadsANewPartitionWithoutAReplay() {
        topic.create();
        copied(orders);
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);
        long fetched = topic.fetchedRecords;
        RemotePartitionId created = neighborOf(orders);

        catalog.assign(Set.of(created), Set.of());

        assertThat(awaitLoaded(catalog, created)).isEmpty();
        assertThat(topic.fetchedRecords).isEqualTo(fetched);
    }

    @Test
    void freesAReleasedPartitionAndLoadsItAgain() {
        topic.create();
        RemoteSegment first = copied(orders);
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);

        catalog.release(Set.of(orders));
        tasks.runForMs(2 * TopicCatalog.MAINTENANCE_DELAY_MS);
        assertThat(catalog.segments(orders)).isNull();
        RemoteSegment second = copied(orders);
        tasks.runForMs(1_000);
        long fetched = topic.fetchedRecords;
        catalog.assign(Set.of(orders), Set.of());

        assertThat(awaitLoaded(catalog, orders)).containsExactly(first, second);
        assertThat(topic.fetchedRecords - fetched).isEqualTo(4);
    }

    @Test
    void latestIncludesEverythingRecordedBeforeTheCall() {
        topic.create();
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);
        RemoteSegment copied = copied(orders);

        assertThat(await(catalog.latest(orders)).all()).containsExactly(copied);
    }

    @Test
    void writesNoRecordThatKafkaWouldReject() {
        topic.create();
        RemoteSegment finished = copied(orders);
        RemoteSegment unknown = segment(orders);
        TopicCatalog catalog = start(1, orders);

        assertThat(awaitFailure(catalog.record(in(COPY_FINISHED, unknown))))
                .hasMessageContaining("is not in __remote_log_metadata-");
        assertThat(awaitFailure(catalog.record(in(COPY_STARTED, finished))))
                .hasMessageContaining("its state is COPY_FINISHED");
        assertThat(awaitFailure(catalog.record(in(DELETE_FINISHED, finished))))
                .hasMessageContaining("its state is COPY_FINISHED");
        await(catalog.record(finished));
        await(catalog.record(in(DELETE_STARTED, unknown)));
        await(catalog.record(in(DELETE_FINISHED, unknown)));

        assertThat(topic.values(orders)).hasSize(2);
    }

    @Test
    void failsACopyThatAnotherBrokerBeganToDeleteFirst() {
        TopicCatalog catalog = start(1, orders);
        RemoteSegment started = segment(orders);
        await(catalog.record(started));
        topic.faults =
                api -> {
                    if (api == ApiKey.PRODUCE) {
                        topic.append(in(DELETE_STARTED, started));
                    }
                    return Fault.NONE;
                };

        assertThat(awaitFailure(catalog.record(in(COPY_FINISHED, started))))
                .hasMessageContaining("its state is DELETE_STARTED");
    }

    @Test
    void reportsMissingPermissionsAndRecoversWhenTheyAreGranted() {
        TopicCatalog catalog = start(1, orders);
        topic.writeError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

        StoreException failure = awaitFailure(catalog.record(segment(orders)));

        assertThat(failure.kind()).isEqualTo(StoreException.Kind.MISCONFIGURED);
        assertThat(failure).hasMessageContaining("allow the principal");
        topic.writeError = ErrorCode.NONE;
        await(catalog.record(segment(orders)));
    }

    @Test
    void logsOneLineWhileAllPartitionsAreUnreadable() {
        topic.create();
        topic.readError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        try (var log = new CapturedLog(TopicCatalog.class.getPackageName(), Level.WARNING)) {
            TopicCatalog catalog = start(0, orders);

            assertThat(awaitFailure(catalog.latest(orders)))
                    .hasMessageContaining("TOPIC_AUTHORIZATION_FAILED");
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("Failed to read __remote_log_metadata-");
        }
    }

    @Test
    void givesUpAWriteThatTimesOut() {
        TopicCatalog catalog = start(1, orders);
        topic.writeError = ErrorCode.NOT_ENOUGH_REPLICAS;
        assertThat(awaitFailure(catalog.record(segment(orders))))
                .hasMessageContaining("NOT_ENOUGH_REPLICAS");
        tasks.runForMs(10_000);
        topic.writeError = ErrorCode.NONE;
        RemoteSegment next = segment(orders);

        await(catalog.record(next));

        assertThat(segments(catalog, orders)).containsExactly(next);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void matchesTheLogAfterAnUncleanElection(int copiesAfterwards) {
        topic.create();
        TopicCatalog catalog = start(9, orders);
        var expected = new ArrayList<>(List.of(copied(orders)));
        RemoteSegment lost = segment(orders);
        await(catalog.record(lost));
        await(catalog.record(in(COPY_FINISHED, lost)));

        topic.electUncleanly(orders, 2);
        for (int i = 0; i < copiesAfterwards; i++) {
            expected.add(copied(orders));
        }
        expected.add(segment(orders));
        await(catalog.record(expected.getLast()));

        assertThat(segments(catalog, orders)).containsExactlyElementsOf(expected);
    }

    @Test
    void continuesWhenTheLeaderHasLostTheProducersLastBatch() {
        TopicCatalog catalog = start(9, orders);
        await(catalog.record(segment(orders)));
        await(catalog.record(segment(orders)));

        topic.electUncleanly(orders, 1);
        await(catalog.record(segment(orders)));

        assertThat(segments(catalog, orders)).hasSize(2);
    }

    @Test
    void recreatesADeletedTopicAndForgetsItsRecords() {
        topic.create();
        copied(orders);
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);
        topic.writeError = ErrorCode.NOT_ENOUGH_REPLICAS;
        var pending = catalog.record(segment(orders));
        tasks.runForMs(100);

        topic.delete();

        assertThat(awaitFailure(pending)).hasMessageContaining("was deleted");
        topic.writeError = ErrorCode.NONE;
        RemoteSegment next = segment(orders);
        await(catalog.record(next));
        assertThat(segments(catalog, orders)).containsExactly(next);
    }

    @Test
    void keepsLoadedSegmentsWhenARewindFindsRecordsExpired() {
        topic.create();
        RemotePartitionId moved = neighborOf(orders);
        copied(moved);
        RemoteSegment own = copied(orders);
        RemoteSegment retained = copied(moved);
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);
        topic.expire(orders, 4);

        catalog.assign(Set.of(moved), Set.of());

        assertThat(awaitLoaded(catalog, moved)).containsExactly(retained);
        assertThat(segments(catalog, orders)).containsExactly(own);
    }

    @Test
    void skipsForeignRecordsButStopsAtThoseOfALaterRelease() {
        topic.create();
        topic.append(orders, "hello".getBytes(StandardCharsets.UTF_8));
        RemoteSegment copied = copied(orders);
        TopicCatalog catalog = start(1, orders);
        assertThat(awaitLoaded(catalog, orders)).containsExactly(copied);

        byte[] later = CatalogRecords.encode(segment(orders));
        later[2] = 1;
        topic.append(orders, later);

        assertThat(awaitFailure(catalog.latest(orders)))
                .hasMessageContaining("upgrade this broker");
        assertThat(segments(catalog, orders)).containsExactly(copied);
    }

    @Test
    void givesTheLeaderOfTheMetadataCustodyOfDeletedTopics() {
        topic.create();
        RemoteSegment copied = copied(orders);
        TopicCatalog first = start(0);
        TopicCatalog second = start(1);
        tasks.runForMs(1_000);
        assertThat(first.custody()).isEmpty();

        topic.deleteTopic(orders.topicId());
        assertThat(awaitLoaded(first, orders)).containsExactly(copied);
        assertThat(first.custody()).containsExactly(orders);
        assertThat(second.custody()).isEmpty();
        assertThat(changes).containsExactly(orders);

        topic.elect(1);
        tasks.runForMs(2 * TopicCatalog.MAINTENANCE_DELAY_MS);
        assertThat(first.custody()).isEmpty();
        assertThat(second.custody()).containsExactly(orders);

        await(second.record(in(DELETE_STARTED, copied)));
        await(second.record(in(DELETE_FINISHED, copied)));
        assertThat(second.custody()).isEmpty();

        // A former leader of the deleted partition was slow to start a copy.
        topic.append(segment(orders));
        await(() -> second.custody().contains(orders));
    }

    @Test
    void sendsOneRequestPerPollIntervalWhileIdle() {
        topic.create();
        copied(orders);
        start(0, orders);
        tasks.runForMs(2 * TopicCatalog.MAINTENANCE_DELAY_MS);
        int before = topic.requests;

        tasks.runForMs(60_000);

        assertThat(topic.requests - before).isBetween(11, 12);
    }

    @Test
    void failsPendingAndLaterCallsWhenClosed() {
        topic.creationError = ErrorCode.INVALID_REPLICATION_FACTOR;
        TopicCatalog catalog = start(1, orders);
        var pending = catalog.latest(orders);
        tasks.runForMs(100);

        catalog.close();

        assertThat(pending).isCompletedExceptionally();
        assertThat(catalog.record(segment(orders))).isCompletedExceptionally();
    }
}

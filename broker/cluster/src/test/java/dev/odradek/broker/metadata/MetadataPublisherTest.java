package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.metadata.SnapshotTrigger;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MetadataPublisherTest {
    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final TaskQueue queue = tasks.queue("metadata", 100);
    private final MetadataCache view = new MetadataCache();
    private final List<String> received = new ArrayList<>();
    private long committedEnd = 1;

    private MetadataPublisher publisher(MetadataPublisher.Subscriber... subscribers) {
        var created = new MetadataPublisher(queue, view, () -> committedEnd);
        List.of(subscribers).forEach(created::subscribe);
        return created;
    }

    private static CommittedBatch topic(long offset, String name) {
        var record = new TopicRecord().name(name).topicId(new Uuid(1, offset));
        return new CommittedBatch(
                offset, offset, 1, 0, List.of(VersionedRecord.of(record, 0)), 100);
    }

    @Test
    void publishesImageAfterAllSubscribersAppliedIt() {
        var publisher =
                publisher((_, image) ->
                        received.add(
                                image.topics().byName().keySet()
                                        + " seen "
                                        + view.image().topics().byName().keySet()));

        publisher.onCommitted(topic(0, "a"));
        publisher.onCommitted(topic(1, "b"));
        tasks.runDue();

        assertThat(received).containsExactly("[a] seen []", "[a, b] seen [a]");
        assertThat(view.image().topics().byName()).containsKeys("a", "b");
        assertThat(publisher.appliedOffset()).isEqualTo(1);
        assertThat(publisher.first()).isCompleted();
    }

    @Test
    void mergesBatchesCommittedBeforeStartupIntoOneImage() {
        committedEnd = 3;
        var publisher = publisher((delta, _) -> received.add("" + delta.topics().changed().size()));

        publisher.onCommitted(topic(0, "a"));
        publisher.onCommitted(topic(1, "b"));
        tasks.runDue();
        assertThat(received).isEmpty();
        assertThat(publisher.first()).isNotCompleted();

        publisher.onCommitted(topic(2, "c"));
        tasks.runDue();
        assertThat(received).containsExactly("3");
        assertThat(publisher.first()).isCompleted();
    }

    /// Without snapshots, the metadata log of a broker-only node would grow without bound.
    @Test
    void writesSnapshotsBySizeOnceCaughtUp() {
        committedEnd = 4;
        var publisher = publisher();
        var written = new ArrayList<Long>();
        publisher.snapshots(
                new ObserverSnapshots(
                        new SnapshotTrigger(new SimClock(), 250, 0),
                        () -> false,
                        image -> written.add(image.provenance().offset())));
        var version = new FeatureLevelRecord().name("metadata.version").featureLevel((short) 25);
        publisher.onCommitted(
                new CommittedBatch(0, 0, 1, 0, List.of(VersionedRecord.of(version, 0)), 100));

        for (int offset = 1; offset < 9; offset++) {
            publisher.onCommitted(topic(offset, "t" + offset));
        }

        assertThat(written).containsExactly(3L, 6L);
    }

    @Test
    void failingSubscriberDoesNotBlockOthersOrPublication() {
        var publisher =
                publisher(
                        (_, _) -> {
                            throw new IllegalStateException("a bug");
                        },
                        (_, image) -> received.add("" + image.topics().byName().keySet()));

        publisher.onCommitted(topic(0, "a"));
        publisher.onCommitted(topic(1, "b"));
        tasks.runDue();

        assertThat(received).containsExactly("[a]", "[a, b]");
        assertThat(publisher.appliedOffset()).isEqualTo(1);
        assertThat(view.image().topics().byName()).containsKeys("a", "b");
    }

    @Test
    void completesWaiterWhenOffsetIsApplied() {
        var publisher = publisher();
        var second = publisher.whenApplied(1);
        publisher.onCommitted(topic(0, "a"));
        tasks.runDue();
        assertThat(publisher.whenApplied(0)).isCompleted();
        assertThat(second).isNotCompleted();

        publisher.onCommitted(topic(1, "b"));
        tasks.runDue();
        assertThat(second).isCompleted();
        assertThat(publisher.waiterCount()).isZero();
    }

    @Test
    void completesWaiterWhenMatchingImageIsPublished() {
        var publisher = publisher();
        var matched = publisher.whenImageMatches(image -> image.topics().topic("b") != null);
        publisher.onCommitted(topic(0, "a"));
        tasks.runDue();
        assertThat(matched).isNotCompleted();
        var seen = matched.thenApply(_ -> view.image().topics().topic("b"));

        publisher.onCommitted(topic(1, "b"));
        tasks.runDue();

        assertThat(seen).isCompletedWithValueMatching(topic -> topic != null);
        assertThat(publisher.whenImageMatches(image -> image.topics().topic("a") != null))
                .isNotCompleted();
        tasks.runDue();
        assertThat(publisher.waiterCount()).isZero();
    }

    @Test
    void removesAbandonedWaiter() {
        var publisher = publisher();
        var abandoned = publisher.whenApplied(5);
        tasks.runDue();
        assertThat(publisher.waiterCount()).isEqualTo(1);
        abandoned.complete(null);

        publisher.onCommitted(topic(0, "a"));
        tasks.runDue();
        assertThat(publisher.waiterCount()).isZero();
    }

    @Test
    void failsWaitersAndIgnoresBatchesAfterShutdown() {
        var publisher = publisher();
        queue.close();

        publisher.onCommitted(topic(0, "a"));

        assertThat(publisher.whenApplied(0))
                .failsWithin(java.time.Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(QueueClosedException.class);
        assertThat(publisher.whenApplied(0).isCompletedExceptionally()).isTrue();
    }

    @Test
    void writesNoSnapshotWhereATransactionBeginsWithinABatch() {
        var publisher = publisher();
        var written = new ArrayList<Long>();
        publisher.snapshots(
                new ObserverSnapshots(
                        new SnapshotTrigger(new SimClock(), 1, 0),
                        () -> false,
                        image -> written.add(image.provenance().offset())));
        var version = new FeatureLevelRecord().name("metadata.version").featureLevel((short) 25);
        var begin =
                List.of(
                        VersionedRecord.of(version, 0),
                        VersionedRecord.of(new BeginTransactionRecord(), 0));
        var end =
                List.of(
                        VersionedRecord.of(new EndTransactionRecord(), 0),
                        VersionedRecord.of(version, 0));

        publisher.onCommitted(new CommittedBatch(0, 1, 1, 0, begin, 100));
        publisher.onCommitted(topic(2, "a"));
        publisher.onCommitted(new CommittedBatch(3, 4, 1, 0, end, 100));

        assertThat(written).containsExactly(4L);
    }
}

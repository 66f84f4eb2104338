package dev.odradek.broker.tier.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.codec.MalformedMessageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CatalogSnapshotTest extends CatalogFixture {
    private static final Path FILE = DIRECTORY.resolve("1").resolve(SnapshotFile.NAME);

    private final RemotePartitionId orders = topic.createTopic("orders");
    private final List<RemoteSegment> expected = new ArrayList<>();

    @BeforeEach
    void fillTopic() {
        topic.create();
        expected.add(copied(orders));
        expected.add(segment(orders).withCustomMetadata(new CustomMetadata(new byte[] {1, 2})));
        topic.append(expected.getLast());
        expected.add(copied(orders));
    }

    private void runAndStop() {
        TopicCatalog catalog = start(1, orders);
        awaitLoaded(catalog, orders);
        catalog.close();
        topic.fetchedRecords = 0;
    }

    @Test
    void readsOnlyTheRecordsAfterTheSnapshot() {
        runAndStop();
        expected.add(copied(orders));

        assertThat(awaitLoaded(start(1, orders), orders)).containsExactlyElementsOf(expected);
        assertThat(topic.fetchedRecords).isEqualTo(2);
    }

    @Test
    void findsOlderRecordsOfAPartitionThatTheSnapshotLacks() {
        RemotePartitionId moved = neighborOf(orders);
        RemoteSegment other = copied(moved);
        runAndStop();

        TopicCatalog catalog = start(1, orders, moved);

        assertThat(awaitLoaded(catalog, moved)).containsExactly(other);
        assertThat(awaitLoaded(catalog, orders)).containsExactlyElementsOf(expected);
    }

    @Test
    void remembersThatAllSegmentsOfAPartitionWereDeleted() {
        for (RemoteSegment segment : expected) {
            topic.append(segment.withState(SegmentState.DELETE_STARTED, 2, 0));
            topic.append(segment.withState(SegmentState.DELETE_FINISHED, 2, 0));
        }
        runAndStop();
        RemotePartitionId unknown = neighborOf(orders);

        TopicCatalog catalog = start(1, orders, unknown);

        assertThat(awaitLoaded(catalog, orders)).isEmpty();
        assertThat(awaitLoaded(catalog, unknown)).isEmpty();
        assertThat(catalog.segments(orders))
                .returns(true, RemoteSegments::hasHistory)
                .returns(expected.getLast().endOffset() + 1, RemoteSegments::deletedUntil);
        assertThat(catalog.segments(unknown)).returns(false, RemoteSegments::hasHistory);
    }

    @Test
    void writesASnapshotWhileRunningAfterManyRecords() {
        TopicCatalog catalog = start(1, orders);
        for (int i = 0; i < TopicCatalog.SNAPSHOT_RECORDS_MIN; i++) {
            var _ = catalog.record(segment(orders));
        }

        tasks.runForMs(2 * TopicCatalog.MAINTENANCE_DELAY_MS);

        assertThat(disk.durable(FILE)).isNotNull();
    }

    @Test
    void discardsASnapshotOfALogThatHasDiverged() {
        runAndStop();
        topic.electUncleanly(orders, 2);
        expected.removeLast();
        expected.add(copied(orders));

        assertThat(awaitLoaded(start(1, orders), orders)).containsExactlyElementsOf(expected);
    }

    @Test
    void discardsASnapshotOfAnEarlierTopic() {
        runAndStop();
        topic.delete();
        topic.create();
        List<RemoteSegment> all = Stream.generate(() -> copied(orders)).limit(5).toList();

        assertThat(awaitLoaded(start(1, orders), orders)).containsExactlyElementsOf(all);
    }

    @Test
    void detectsEveryFlippedBitAndEveryTruncation() throws IOException {
        runAndStop();
        byte[] content = disk.mount().read(FILE);
        for (int at = 0; at < content.length; at++) {
            byte[] flipped = content.clone();
            flipped[at] ^= (byte) (1 << (at % 8));
            byte[] truncated = Arrays.copyOf(content, at);
            assertThatThrownBy(() -> CatalogSnapshot.decode(flipped))
                    .isInstanceOf(MalformedMessageException.class);
            assertThatThrownBy(() -> CatalogSnapshot.decode(truncated))
                    .isInstanceOf(MalformedMessageException.class);
        }
    }

    @Test
    void replaysTheTopicIfTheSnapshotIsDamaged() throws IOException {
        runAndStop();
        disk.flipBit(FILE, 500);

        assertThat(awaitLoaded(start(1, orders), orders)).containsExactlyElementsOf(expected);
    }

    @Test
    void stopsEvenIfTheSnapshotCannotBeWritten() {
        disk.capacityBytes(0);

        runAndStop();

        assertThat(disk.durable(FILE)).isNull();
    }
}

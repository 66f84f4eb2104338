package dev.odradek.broker.tier.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionPlanTest {
    private static final RemotePartitionId PARTITION =
            new RemotePartitionId(new Uuid(1, 2), new TopicPartition("orders", 0));

    private final List<RemoteSegment> copies = new ArrayList<>();
    private final Map<RemoteSegment, LeaderEpochs> storedEpochs = new HashMap<>();
    private final Map<RemoteSegment, StoreException.Kind> failures = new HashMap<>();
    private final Map<RemoteSegment, Long> logStarts = new HashMap<>();

    /// @param pairs an epoch and its start offset, repeated
    private static LeaderEpochs epochs(int... pairs) {
        return LeaderEpochs.of(
                IntStream.range(0, pairs.length / 2)
                        .mapToObj(i -> new EpochEntry(pairs[2 * i], pairs[2 * i + 1]))
                        .toList());
    }

    /// Copies a range of a log that has the given epochs.
    private RemoteSegment copy(long startOffset, long endOffset, LeaderEpochs log) {
        LeaderEpochs stored = log.truncateFromEnd(endOffset + 1);
        var segment =
                new RemoteSegment(
                        PARTITION,
                        new Uuid(3, copies.size()),
                        startOffset,
                        endOffset,
                        0,
                        100,
                        stored.truncateFromStart(startOffset).entries(),
                        true,
                        null,
                        SegmentState.COPY_FINISHED,
                        1,
                        copies.size());
        copies.add(segment);
        storedEpochs.put(segment, stored);
        return segment;
    }

    private PartitionPlan plan() throws StoreException {
        return PartitionPlan.of(
                PARTITION,
                copies,
                logStarts,
                0,
                List.of(),
                head -> {
                    StoreException.Kind failure = failures.get(head);
                    if (failure != null) {
                        throw new StoreException(failure, "cannot read " + head);
                    }
                    return new LogState(
                            head.endOffset() + 1,
                            Objects.requireNonNull(storedEpochs.get(head)),
                            ProducerSnapshot.encode(List.of()));
                });
    }

    private Lineage lineage() throws StoreException {
        return Objects.requireNonNull(plan().lineage());
    }

    @Test
    void leavesOutDuplicatesOfOtherLeaders() throws StoreException {
        LeaderEpochs log = epochs(0, 0, 3, 150);
        RemoteSegment first = copy(0, 99, log);
        copy(0, 99, log);
        RemoteSegment overlapping = copy(50, 199, log);
        RemoteSegment last = copy(200, 299, log);

        assertThat(plan().segments()).containsExactly(first, overlapping, last);
        assertThat(plan().unused()).isOne();
        assertThat(plan().endOffset()).isEqualTo(300);
        assertThat(lineage().gaps()).isEmpty();
    }

    @Test
    void prefersTheLaterLeaderToALongerTruncatedLog() throws StoreException {
        RemoteSegment shared = copy(0, 99, epochs(0, 0));
        RemoteSegment partlyTruncated = copy(100, 299, epochs(0, 0));
        copy(300, 399, epochs(0, 0));
        RemoteSegment head = copy(150, 199, epochs(0, 0, 1, 150));

        assertThat(plan().segments()).containsExactly(shared, partlyTruncated, head);
        assertThat(plan().endOffset()).isEqualTo(200);
        assertThat(lineage().gaps()).isEmpty();
    }

    @Test
    void startsAtTheLogStartOffsetThatTheLastCopyKnew() throws StoreException {
        copy(0, 99, epochs(0, 0));
        RemoteSegment cut = copy(100, 199, epochs(0, 0));
        RemoteSegment last = copy(200, 299, epochs(0, 120));

        assertThat(plan().segments()).containsExactly(cut, last);
        assertThat(lineage().startOffset()).isEqualTo(120);
    }

    @Test
    void restoresBothSidesOfAGap() throws StoreException {
        copy(100, 199, epochs(0, 0));
        copy(300, 399, epochs(0, 0));

        assertThat(lineage().startOffset()).isEqualTo(100);
        assertThat(lineage().gaps()).containsExactly(new Lineage.Gap(200, 299));
    }

    @Test
    void endsBeforeASegmentWhoseStateIsDamaged() throws StoreException {
        RemoteSegment first = copy(0, 99, epochs(0, 0));
        failures.put(copy(100, 199, epochs(0, 0)), StoreException.Kind.DAMAGED);

        assertThat(plan().segments()).containsExactly(first);
        assertThat(plan().unreadable()).singleElement().asString().contains("offsets 100 to 199");

        failures.put(first, StoreException.Kind.MISCONFIGURED);
        assertThat(plan().lineage()).isNull();
        assertThat(plan().unreadable()).hasSize(2);
    }

    @Test
    void doesNotTakeAnOutageForDamage() {
        copy(0, 99, epochs(0, 0));
        failures.put(copy(100, 199, epochs(0, 0)), StoreException.Kind.UNAVAILABLE);

        assertThatThrownBy(this::plan).isInstanceOf(StoreException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 120, 150, 170, 199})
    void leaderDerivesTheStoredLogStartFromTheRecordedSegments(long offset) throws StoreException {
        LeaderEpochs log = epochs(0, 0, 3, 150);
        logStarts.put(copy(0, 99, log), 5L);
        copy(50, 179, log);
        logStarts.put(copy(100, 199, log), offset);

        assertThat(lineage().startOffset()).isEqualTo(offset);
        assertThat(Lineage.of(RemoteSegments.of(plan().segments()), log).startOffset())
                .isEqualTo(offset);
    }

    @Test
    void storedLogStartHidesNoRecordsThatReuseItsOffsets() throws StoreException {
        logStarts.put(copy(0, 99, epochs(0, 0)), 80L);
        logStarts.put(copy(100, 199, epochs(0, 0)), 150L);
        copy(0, 199, epochs(0, 0, 1, 50));

        assertThat(lineage().startOffset()).isEqualTo(50);
    }
}

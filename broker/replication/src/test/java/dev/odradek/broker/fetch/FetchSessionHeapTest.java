package dev.odradek.broker.fetch;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchRequest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the heap limits of sessions, each of which has room for six partitions.
class FetchSessionHeapTest {
    private static final long EVICTION_MS = 100;
    private static final long PARTITION_BYTES = 252;

    private final FetchSessions sessions =
            new FetchSessions(3, EVICTION_MS, 6 * PARTITION_BYTES, new Random(5));
    private int evictions;

    FetchSessionHeapTest() {
        sessions.onEviction(() -> evictions++);
    }

    @ParameterizedTest
    @CsvSource({
        "4, 2, 0, true, true",
        "4, 3, 0, true, false",
        "5, 2, 0, false, true",
        "4, 3, 100, true, false",
        "4, 3, 101, false, true",
        "4, 6, 101, false, true"
    })
    void newSessionEvictsOneThatIsIdleOrMuchLarger(
            int oldSize, int newSize, long nowMs, boolean keepsOld, boolean keepsNew) {
        FetchSession follower = open(true, 1, 0);
        FetchSession old = open(false, oldSize, 0);

        FetchSession added = open(false, newSize, nowMs);

        assertThat(Stream.of(follower, old, added).map(this::isOpen))
                .containsExactly(true, keepsOld, keepsNew);
        assertThat(evictions).isEqualTo(keepsOld && keepsNew ? 0 : 1);
    }

    @Test
    void sessionOfExactlyTwiceTheSizeIsNotEvicted() {
        open(false, 1, 0);
        FetchSession large = open(false, 4, 0);

        assertThat(isOpen(open(false, 2, 0))).isFalse();
        assertThat(isOpen(large)).isTrue();
    }

    @Test
    void followersHaveALimitOfTheirOwn() {
        FetchSession consumer = open(false, 6, 0);
        FetchSession follower = open(true, 6, 0);

        assertThat(Stream.of(consumer, follower, open(true, 7, 0)).map(this::isOpen))
                .containsExactly(true, true, false);
    }

    @Test
    void forgottenPartitionsMakeRoom() {
        FetchSession first = open(false, 4, 0);

        first.applyRequest(1, false, Map.of(), List.of(key(0)), 0);

        assertThat(isOpen(open(false, 3, 0))).isTrue();
    }

    @Test
    void evictionForASlotIsCountedToo() {
        IntStream.range(0, 3).forEach(_ -> open(false, 1, 0));

        open(true, 1, 0);

        assertThat(evictions).isOne();
    }

    private FetchSession open(boolean isFollower, int size, long nowMs) {
        FetchSession session = requireNonNull(sessions.create(isFollower, false, size, nowMs));
        FetchPosition position = FetchPosition.of(new FetchRequest.FetchPartition());
        session.begin(
                IntStream.range(0, size)
                        .mapToObj(index -> new SessionPartition(key(index), position))
                        .toList(),
                null);
        sessions.makeRoomFor(session, nowMs);
        return session;
    }

    private static FetchKey key(int index) {
        return new FetchKey(Uuid.ZERO, "t", index);
    }

    private boolean isOpen(FetchSession session) {
        return sessions.get(session.id()) != null;
    }
}

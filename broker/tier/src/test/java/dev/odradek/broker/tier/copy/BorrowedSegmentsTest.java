package dev.odradek.broker.tier.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.log.remote.RemoteSegment;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Restored segments whose objects another cluster may still need.
class BorrowedSegmentsTest {
    private final CopyFixture broker = CopyFixture.leader();

    static Stream<Consumer<CopyFixture>> deletions() {
        return Stream.of(
                CopyFixture::deleteTopic,
                CopyFixture::disableTiering,
                broker -> broker.configure("retention.ms", 1));
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void deletesOnlyTheObjectsThatTheClusterOwns(Consumer<CopyFixture> deletion) {
        broker.tier(2);
        RemoteSegment borrowed = Ownership.BORROWED.applyTo(broker.segments().getFirst());
        broker.catalog.add(borrowed);

        deletion.accept(broker);
        broker.run();

        assertThat(broker.segments()).isEmpty();
        assertThat(broker.store.ids()).containsExactly(borrowed.id());
    }
}

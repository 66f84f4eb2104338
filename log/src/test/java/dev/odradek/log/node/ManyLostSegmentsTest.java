package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cost of a startup after many consecutive segments were deleted with all their files.
final class ManyLostSegmentsTest {
    private record Cost(long diskCalls, int firstSegmentReads, boolean deletesSnapshot) {}

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void diskCallsGrowLinearly(int firstLost) throws IOException {
        assertThat(startWithout(firstLost, 200).diskCalls())
                .isLessThan(5 * startWithout(firstLost, 50).diskCalls());
    }

    @Test
    void precedingSegmentIsNotReadForEachLostOne() throws IOException {
        assertThat(startWithout(1, 50).firstSegmentReads())
                .isEqualTo(startWithout(1, 2).firstSegmentReads());
    }

    /// Without them, startup would read the rest of the log, and forget earlier producers.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void laterSnapshotsStay(int firstLost) throws IOException {
        assertThat(startWithout(firstLost, 3).deletesSnapshot()).isFalse();
    }

    private static Cost startWithout(int firstLost, int count) throws IOException {
        var broker = new TieredNode();
        broker.configure(TieringConfig.DISABLED);
        broker.appendSegments(count + 3);
        broker.log().maintenance().flush();
        broker.log().maintenance().applyRetention();
        Path first = broker.file(0, Kind.LOG);
        broker.node.disk.kill();
        Disk disk = broker.node.disk.mount();
        for (long i = firstLost; i < firstLost + count; i++) {
            for (Kind kind : Kind.values()) {
                disk.delete(broker.file(i * TieredNode.SEGMENT_RECORDS, kind));
            }
        }
        var reads = new AtomicInteger();
        broker.node.disk.onCall((call, path) -> {
            if (call == DiskCall.READ && path.equals(first)) {
                reads.incrementAndGet();
            }
        });
        Path snapshot =
                broker.file((count + 2L) * TieredNode.SEGMENT_RECORDS, Kind.PRODUCER_SNAPSHOT);
        assertThat(disk.exists(snapshot)).isTrue();
        long before = broker.node.disk.calls();

        broker.start();

        assertThat(broker.log().isDamaged()).isTrue();
        return new Cost(
                broker.node.disk.calls() - before,
                reads.get(),
                broker.node.disk.peek(snapshot) == null);
    }
}

package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A crash interrupts the swap of the first segment, and the swap file is damaged.
final class DamagedSwapTest {
    /// The positions are in the base offset, the length and the checksum of the last batch.
    @ParameterizedTest
    @ValueSource(ints = {6, 9, 18})
    void destroysNoOtherSegment(int position) throws IOException {
        var broker = new TieredNode();
        broker.configure(TieringConfig.DISABLED);
        broker.appendSegments(3);
        broker.log().maintenance().flush();
        Path first = broker.file(0, Kind.LOG);
        broker.node.disk.kill();
        Disk disk = broker.node.disk.mount();
        byte[] original = disk.read(first);
        byte[] damaged = original.clone();
        damaged[lastBatchAt(original) + position] ^= 1;
        disk.writeAtomically(Path.of(first + ".swap"), damaged);
        broker.start();

        assertThat(broker.offsets()).containsExactly(0L, 0L, 30L);
        List<String> names = disk.list(broker.log().directory());
        assertThat(names).filteredOn(name -> name.endsWith(".log")).hasSize(4);
        assertThat(names)
                .filteredOn(name -> name.endsWith(".damaged"))
                .anySatisfy(name ->
                        assertThat(disk.read(first.resolveSibling(name))).isEqualTo(original));
    }

    private static int lastBatchAt(byte[] segment) {
        int last = 0;
        for (int at = 0; at < segment.length; at += 12 + ByteBuffer.wrap(segment).getInt(at + 8)) {
            last = at;
        }
        return last;
    }
}

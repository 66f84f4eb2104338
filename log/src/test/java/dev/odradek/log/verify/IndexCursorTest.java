package dev.odradek.log.verify;

import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.PartitionImage;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Reads an index whose entries are single numbers.
final class IndexCursorTest {
    private static final Path FILE = path("0.index");

    private final PartitionImage image;
    private final IndexCursor cursor;

    IndexCursorTest() throws IOException {
        image = new PartitionImage();
        cursor = new IndexCursor(image.disk(), Disk.Access.READ, FILE, Long.BYTES);
    }

    private static List<Long> numbers(String text) {
        return words(text).stream().map(Long::valueOf).toList();
    }

    private void write(List<Long> entries, int extraBytes) throws IOException {
        ByteBuf content = Unpooled.buffer();
        entries.forEach(content::writeLong);
        image.write("0.index", content.writeZero(extraBytes));
    }

    private List<Long> readAll() throws IOException {
        var entries = new ArrayList<Long>();
        while (cursor.next() instanceof ByteBuffer entry) {
            entries.add(entry.getLong());
            assertThat(image.sim.openFiles()).isEmpty();
        }
        return entries;
    }

    @ParameterizedTest
    @CsvSource({
        "'',      0, '',",
        "1 2,     0, 1 2,",
        "0 1 2,   0, 1 2,",
        "1 2 0 0, 0, 1 2,",
        "0 0 0,   0, '',",
        "1 0 2,   0, 1 2, has zeros between its entries",
        "0 0 2,   0, 2,   has zeros between its entries",
        "1 2,     7, 1 2, ends within an entry",
        "'',      1, '',  ends within an entry",
        "1 0 2,   1, 1 2, ends within an entry"
    })
    void skipsZerosAndKeepsTheFirstProblem(
            String stored, int extraBytes, String entries, @Nullable String problem)
            throws IOException {
        write(numbers(stored), extraBytes);

        assertThat(readAll()).isEqualTo(numbers(entries));
        assertThat(cursor.problem()).isEqualTo(problem);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "4096, 1", "4097, 2", "8193, 3"})
    void opensTheFileOncePerBlock(int count, int blocks) throws IOException {
        List<Long> entries = LongStream.rangeClosed(1, count).boxed().toList();
        write(entries, 0);

        List<String> opened =
                image.calls(
                        DiskCall.OPEN,
                        () -> {
                            assertThat(readAll()).isEqualTo(entries);
                            assertThat(cursor.next()).isNull();
                        });

        assertThat(opened).hasSize(blocks);
        assertThat(cursor.problem()).isNull();
    }

    @Test
    void missingFileHasNoEntries() throws IOException {
        assertThat(readAll()).isEmpty();
        assertThat(cursor.problem()).isNull();
    }

    @Test
    void unreadableBlockIsAProblemOfTheIndex() throws IOException {
        write(List.of(1L), 0);
        image.sim.fail(DiskCall.READ, FILE::equals, 1, DiskError.INPUT_OUTPUT);
        image.sim.fail(DiskCall.READ, FILE::equals, 1, DiskError.INPUT_OUTPUT);

        assertThat(readAll()).isEmpty();
        assertThat(cursor.problem()).isEqualTo("has a read error: Input/output error");
    }

    @Test
    void transientErrorIsNoProblemOfTheIndex() throws IOException {
        write(List.of(1L), 0);
        image.sim.fail(DiskCall.READ, FILE::equals, 1, DiskError.NO_DESCRIPTORS);

        assertThatThrownBy(cursor::next).isInstanceOf(IOException.class);
        assertThat(cursor.problem()).isNull();
        assertThat(image.sim.openFiles()).isEmpty();
    }
}

package dev.odradek.log.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class MarksTest {
    private static final Path DIRECTORY = Path.of("/");

    private final SimDisk device =
            new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY);
    private final Marks marks = new Marks(device.mount(), DIRECTORY);

    private List<Long> durableOffsets(Mark mark) {
        return LongStream.range(0, 10)
                .filter(at -> device.durable(DIRECTORY.resolve(mark.fileName() + at)) != null)
                .boxed()
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG_START", "REPLAY"})
    void everyChangeOfASyncedMarkIsDurable(Mark mark) throws IOException {
        marks.set(mark, 1);
        marks.set(mark, 2);
        assertThat(durableOffsets(mark)).containsExactly(1L, 2L);

        marks.replace(mark, 3);
        assertThat(durableOffsets(mark)).containsExactly(3L);

        assertThat(marks.move(mark, 3, 4)).isTrue();
        assertThat(marks.move(mark, 3, 5)).isFalse();
        assertThat(durableOffsets(mark)).containsExactly(4L);

        marks.clear(mark, 4);
        assertThat(durableOffsets(mark)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "LOST_RECORDS, OPEN, INPUT_OUTPUT",
        "LOST_RECORDS, OPEN, NO_DESCRIPTORS",
        "INCOMPLETE, OPEN, NO_SPACE",
        "INCOMPLETE, FORCE, INPUT_OUTPUT",
        "TRUNCATING, OPEN, NO_SPACE"
    })
    void reportsFailureToSetAMark(Mark mark, DiskCall call, DiskError error) {
        device.fail(call, _ -> true, 1, error);

        assertThatThrownBy(() -> marks.set(mark)).isInstanceOf(IOException.class);
    }

    @Test
    void skipsAnOptionalMarkOnAFullDisk() throws IOException {
        device.fail(DiskCall.OPEN, _ -> true, 1, DiskError.NO_SPACE);

        marks.set(Mark.LOST_RECORDS);

        assertThat(marks.isSet(Mark.LOST_RECORDS)).isFalse();
    }
}

package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.PartitionListener.UNKNOWN_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AppendSizesTest {
    private final AppendSizes sizes = new AppendSizes();

    @Test
    void countsEveryAppendThatOverlapsTheRange() {
        sizes.add(10, 20, 1_000);
        sizes.add(20, 30, 200);
        sizes.add(30, 31, 30);

        assertThat(sizes.bytesBetween(10, 20)).isEqualTo(1_000);
        assertThat(sizes.bytesBetween(19, 21)).isEqualTo(1_200);
        assertThat(sizes.bytesBetween(20, 31)).isEqualTo(230);
    }

    @Test
    void knowsNothingOutsideItsAppends() {
        assertThat(sizes.bytesBetween(0, 1)).isEqualTo(UNKNOWN_BYTES);

        sizes.add(10, 20, 1_000);

        assertThat(sizes.bytesBetween(9, 20)).isEqualTo(UNKNOWN_BYTES);
        assertThat(sizes.bytesBetween(10, 21)).isEqualTo(UNKNOWN_BYTES);
    }

    @Test
    void startsAgainAfterATruncation() {
        sizes.add(10, 20, 10);
        sizes.add(20, 30, 10);

        sizes.add(20, 25, 1_000);

        assertThat(sizes.bytesBetween(20, 25)).isEqualTo(1_000);
    }

    @Test
    void longBacklogIsNeverUnderestimated() {
        var random = new Random(1);
        int[] appended = random.ints(2_000, 1, 10_000).toArray();
        int stable = 0;
        for (int end = 1; end <= appended.length; end++) {
            sizes.add(end - 1, end, appended[end - 1]);
            int from = random.nextInt(stable, end);
            int until = random.nextInt(from, end) + 1;

            assertThat(sizes.bytesBetween(from, until))
                    .isBetween(
                            IntStream.of(appended).limit(until).skip(from).sum(),
                            UNKNOWN_BYTES - 1);

            if (random.nextInt(100) == 0) {
                stable = until;
                sizes.forgetBefore(stable);
            }
        }
    }
}

package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.bytes;
import static dev.odradek.log.PartitionImage.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.PartitionImage;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class DamagedFilesTest {
    private static final Path LOG = path("0.log");

    private final PartitionImage image;
    private final DamagedFiles files;

    DamagedFilesTest() throws IOException {
        image = new PartitionImage();
        files = new DamagedFiles(image.disk(), DIRECTORY, 1_000);
        image.write("0.log", atOffsets("0 1 2"));
    }

    @Test
    void copyOfALongTailIsCompleteAndDurable() throws IOException {
        byte[] content = new byte[Disk.REWRITE_CHUNK_BYTES + 100];
        new Random(1).nextBytes(content);
        image.write("0.log", content);

        files.copyTail(LOG, 7);

        assertThat(image.content("0.log.damaged"))
                .isEqualTo(Arrays.copyOfRange(content, 7, content.length));
        assertThat(image.unsynced()).isEmpty();
        assertThat(image.sim.openFiles()).isEmpty();
    }

    @Test
    void splitOffSegmentIsDurableAndAsOldAsTheOriginal() throws IOException {
        image.disk().lastModifiedMs(LOG, 77);

        files.splitOff(LOG, BATCH_BYTES, 1);

        assertThat(image.names("")).containsExactly("0.log", "1.log");
        assertThat(image.content("1.log")).isEqualTo(bytes(atOffsets("1 2")));
        assertThat(image.disk().lastModifiedMs(path("1.log"))).isEqualTo(77);
        assertThat(image.unsynced()).isEmpty();
        assertThat(image.sim.openFiles()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE", "FORCE"})
    void failedSplitLeavesNoFile(DiskCall call) {
        image.sim.fail(call, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> files.splitOff(LOG, BATCH_BYTES, 1))
                .isInstanceOf(IOException.class);

        assertThat(image.names("")).containsExactly("0.log");
        assertThat(image.sim.openFiles()).isEmpty();
    }

    @Test
    void fullDiskDoesNotHideThatTheCleanupHasFailed() {
        image.sim.fail(DiskCall.WRITE, _ -> true, 1, DiskError.NO_SPACE);
        image.sim.fail(DiskCall.DELETE, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> files.copyTail(LOG, 0))
                .isInstanceOfSatisfying(
                        IOException.class,
                        e -> assertThat(DiskFailureKind.of(e)).isEqualTo(DiskFailureKind.BROKEN));
    }
}

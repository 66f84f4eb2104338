package dev.odradek.log.verify;

import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.epochs;
import static dev.odradek.log.PartitionImage.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.PartitionImage;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StateFileTest {
    private static final String NAME = EpochCheckpoint.FILE_NAME;
    private static final List<EpochEntry> ENTRIES = epochs("1@0").entries();

    private final PartitionImage image;
    private final StateFile file;

    StateFileTest() throws IOException {
        image = new PartitionImage();
        file =
                new StateFile(
                        image.disk(),
                        path(NAME),
                        content -> EpochCheckpoint.decode(content).equals(ENTRIES));
        rewrite();
    }

    private void rewrite() throws IOException {
        EpochCheckpoint.write(image.disk(), DIRECTORY, ENTRIES);
    }

    private void assertRepaired(String problem) throws IOException {
        assertThat(file.problem()).isEqualTo(problem);
        assertThat(file.repair(this::rewrite)).isOne();
        assertThat(file.problem()).isNull();
    }

    @Test
    void intactFileIsNotRewritten() throws IOException {
        assertThat(
                        image.calls(
                                DiskCall.WRITE,
                                () -> assertThat(file.repair(this::rewrite)).isZero()))
                .isEmpty();
    }

    @Test
    void rewritesAMissingCorruptOrWrongFile() throws IOException {
        image.delete(NAME);
        assertRepaired("was missing");

        image.write(NAME, new byte[] {'?'});
        assertRepaired("was corrupt");

        image.write(NAME, EpochCheckpoint.encode(List.of()));
        assertRepaired("had the wrong content");
    }

    @Test
    void onlyAnErrorOfTheDeviceIsAProblemOfTheFile() throws IOException {
        image.sim.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);
        assertThat(file.problem()).isEqualTo("was unreadable (Input/output error)");

        image.sim.fail(DiskCall.OPEN, _ -> true, 1, DiskError.NO_DESCRIPTORS);
        assertThatThrownBy(file::problem).hasMessage("Too many open files");
    }
}

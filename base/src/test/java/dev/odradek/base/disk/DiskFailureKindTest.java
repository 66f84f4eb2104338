package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

final class DiskFailureKindTest {
    static boolean hasFullDevice() {
        return Files.isWritable(Path.of("/dev/full"));
    }

    @Test
    @EnabledIf("hasFullDevice")
    void classifiesFullDeviceAsFull() throws IOException {
        try (DiskFile full = new RealDisk().open(Path.of("/dev/full"), Disk.Access.UPDATE)) {
            full.write(ByteBuffer.allocate(1), 0);
            throw new AssertionError("written");
        } catch (IOException e) {
            assertThat(DiskFailureKind.of(e)).isEqualTo(DiskFailureKind.FULL);
            assertThat(DiskFailureKind.of(e).isTransient()).isTrue();
        }
    }

    @Test
    void readsErrorMessagesOfLocale() {
        // Tests run in the C locale or in English, so these are the built-in messages.
        assertThat(LinuxErrors.texts(28, 24))
                .containsExactly("No space left on device", "Too many open files");
    }

    @Test
    void classifiesMissingFileAsMissing() {
        assertThat(DiskFailureKind.of(new NoSuchFileException("x")))
                .isEqualTo(DiskFailureKind.MISSING);
    }

    @Test
    void distinguishesDescriptorExhaustionFromBrokenDisk() {
        assertThat(DiskFailureKind.of(new FileSystemException("x", null, "Too many open files")))
                .isEqualTo(DiskFailureKind.NO_DESCRIPTORS);
    }

    @Test
    void classifiesOtherErrorsAsBroken() {
        for (IOException e :
                List.of(
                        new IOException("Input/output error"),
                        new IOException((String) null),
                        new SyncFailedException("No space left on device"),
                        new FileSystemException("x", null, "Read-only file system"))) {
            assertThat(DiskFailureKind.of(e)).isEqualTo(DiskFailureKind.BROKEN);
        }
    }

    @Test
    void considersSuppressedExceptions() {
        var full = new IOException("No space left on device");
        full.addSuppressed(new IOException("Input/output error"));

        assertThat(DiskFailureKind.of(full)).isEqualTo(DiskFailureKind.BROKEN);
    }
}

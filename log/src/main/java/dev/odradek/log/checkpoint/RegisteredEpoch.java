package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;

/// The file `.odradek-broker-epoch` in a log directory, which holds the epoch of the broker's
/// registration in decimal. If the process crashes while the kernel keeps running, the file lets
/// the next process report the previous broker epoch, as after a clean shutdown. Kafka ignores the
/// file.
///
/// The file need not be durable, because it is used only together with a valid [PageCacheMark].
public final class RegisteredEpoch {
    private static final String FILE_NAME = ".odradek-broker-epoch";
    private static final int BYTES_MAX = 20;

    private RegisteredEpoch() {}

    /// Returns the broker epoch, or empty if the file is missing or malformed.
    public static OptionalLong read(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!disk.exists(file) || disk.sizeBytes(file) > BYTES_MAX) {
            return OptionalLong.empty();
        }
        try {
            String text = new String(disk.read(file), StandardCharsets.UTF_8);
            return OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /// Overwrites the file with `brokerEpoch`.
    public static void write(Disk disk, Path directory, long brokerEpoch) throws IOException {
        byte[] content = Long.toString(brokerEpoch).getBytes(StandardCharsets.UTF_8);
        try (DiskFile file = disk.open(directory.resolve(FILE_NAME), Disk.Access.WRITE)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    public static void delete(Disk disk, Path directory) throws IOException {
        disk.delete(directory.resolve(FILE_NAME));
    }
}

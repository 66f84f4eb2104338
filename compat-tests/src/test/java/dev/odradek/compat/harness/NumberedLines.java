package dev.odradek.compat.harness;

import dev.odradek.compat.clients.programs.Produce;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Writes and verifies the workload of non-Java clients: the records of [Produce], one per line, in
/// one file per partition.
public final class NumberedLines {
    private final int partitions;
    private final long[] next;
    private long read;

    /// Creates a verifier.
    ///
    /// @param partitions the partition count; record `n` belongs to partition `n % partitions`
    public NumberedLines(int partitions) {
        this.partitions = partitions;
        this.next = new long[partitions];
        for (int partition = 0; partition < partitions; partition++) {
            next[partition] = partition;
        }
    }

    /// Recreates `folder` and writes records 0 to `count` (exclusive) to it. The file names sort in
    /// partition order.
    public static Path write(Path folder, int partitions, long count) {
        Folders.deleteTree(folder);
        try {
            Files.createDirectories(folder);
            for (int partition = 0; partition < partitions; partition++) {
                try (OutputStream out =
                        new BufferedOutputStream(
                                Files.newOutputStream(file(folder, partition)), 1 << 16)) {
                    for (long n = partition; n < count; n += partitions) {
                        out.write(Produce.value(n));
                        out.write('\n');
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder;
    }

    /// The file of one partition's records.
    public static Path file(Path folder, int partition) {
        return folder.resolve("partition-" + partition);
    }

    /// Verifies lines of the form `<partition> <value>`, in the order in which a client read them,
    /// continuing from the previous call.
    ///
    /// @throws AssertionError if a record is missing, duplicated, out of order or altered
    public void check(Path output) {
        try (var lines = Files.newBufferedReader(output, StandardCharsets.ISO_8859_1)) {
            String line;
            while ((line = lines.readLine()) != null) {
                check(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the number of records verified so far.
    public long read() {
        return read;
    }

    private void check(String line) {
        int space = line.indexOf(' ');
        int partition = Integer.parseInt(line.substring(0, space));
        String value = line.substring(space + 1);
        long expected = next[partition];
        if (!value.equals(new String(Produce.value(expected), StandardCharsets.ISO_8859_1))) {
            throw new AssertionError(
                    "partition " + partition + ": expected record " + expected + ", read " + value);
        }
        next[partition] = expected + partitions;
        read++;
    }
}

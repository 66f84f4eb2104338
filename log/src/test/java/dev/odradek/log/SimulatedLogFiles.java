package dev.odradek.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Inspects and damages the files of a [SimulatedLog]. Names are written without their leading
/// zeros, as in `3.log`.
final class SimulatedLogFiles {
    private static final int OFFSET_DIGITS = 20;

    private final SimDisk disk;
    private final Path directory;
    // The directory's files that any call has named, including those that were deleted later.
    private final Set<String> seen = new TreeSet<>();
    private final List<String> calls = new ArrayList<>();
    private String awaitedCall = "";
    private Step awaitedStep = () -> {};

    interface Step {
        void run() throws IOException;
    }

    SimulatedLogFiles(SimDisk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        disk.onCall(this::onCall);
    }

    private void onCall(DiskCall call, Path path) {
        String name = shortName(String.valueOf(path.getFileName()));
        if (directory.equals(path.getParent())) {
            seen.add(name);
        }
        calls.add(call + " " + name);
        if (calls.getLast().equals(awaitedCall)) {
            awaitedCall = "";
            run(awaitedStep);
        }
    }

    private static void run(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String shortName(String name) {
        return name.replaceFirst("^0+(?=\\d)", "");
    }

    Path path(String name) {
        return directory.resolve(
                Character.isDigit(name.charAt(0))
                        ? "0".repeat(OFFSET_DIGITS - name.indexOf('.')) + name
                        : name);
    }

    List<String> names() {
        return disk.peekNames(directory).stream().map(SimulatedLogFiles::shortName).toList();
    }

    List<String> namesWith(String part) {
        return names().stream().filter(name -> name.contains(part)).toList();
    }

    byte[] content(String name) {
        return requireNonNull(disk.peek(path(name)), name);
    }

    /// Returns the files that a power cut could change, remove or bring back. Ignores the
    /// [Mark#TRUNCATING], which is never synced.
    List<String> unsynced() {
        seen.addAll(names());
        return seen.stream()
                .filter(name -> !name.equals(Mark.TRUNCATING.fileName()))
                .filter(name -> !Arrays.equals(disk.durable(path(name)), disk.peek(path(name))))
                .toList();
    }

    /// Like [#unsynced], only for creations, renames and deletions.
    List<String> unsyncedNames() {
        return unsynced().stream()
                .filter(name -> disk.durable(path(name)) == null || disk.peek(path(name)) == null)
                .toList();
    }

    /// Returns the disk calls of a step, as in `FORCE 3.log`.
    List<String> callsOf(Step step) {
        calls.clear();
        run(step);
        return List.copyOf(calls);
    }

    List<String> syncsOf(Step step) {
        return callsOf(step).stream()
                .filter(call -> call.startsWith("FORCE") || call.startsWith("SYNC"))
                .toList();
    }

    /// Runs a step just before the next matching call, as another thread might.
    void before(DiskCall call, String name, Step step) {
        awaitedCall = call + " " + name;
        awaitedStep = step;
    }

    void checkStepHasRun() {
        assertThat(awaitedCall).as("the call that a step still waits for").isEmpty();
    }

    void fail(DiskCall call, String name, DiskError error) {
        disk.fail(call, path(name)::equals, 1, error);
    }

    /// Flips a bit in the value of the last record of each batch.
    void corrupt(long... baseOffsets) throws IOException {
        for (long offset : baseOffsets) {
            corruptByte(offset, -2);
        }
    }

    /// Flips the lowest bit of a byte in the batch with this base offset.
    ///
    /// @param at the position in the batch; from its end if negative
    void corruptByte(long baseOffset, int at) throws IOException {
        for (String name : names()) {
            var scanner = new BatchScanner().over(Unpooled.wrappedBuffer(content(name)));
            while (name.endsWith(".log") && scanner.next()) {
                RecordBatchView batch = scanner.batch();
                if (batch.baseOffset() == baseOffset) {
                    disk.flipBit(path(name), 8L * ((at < 0 ? batch.endAt() : batch.at()) + at));
                    return;
                }
            }
        }
        throw new AssertionError("no batch at offset " + baseOffset);
    }

    void overwrite(String name, byte[] content) throws IOException {
        try (DiskFile file = disk.mount().open(path(name), Disk.Access.WRITE)) {
            file.write(ByteBuffer.wrap(content), 0);
            file.truncate(content.length);
            file.force(true);
        }
    }

    void shorten(String name, int sizeBytes) throws IOException {
        overwrite(name, Arrays.copyOf(content(name), sizeBytes));
    }

    void delete(String... names) throws IOException {
        for (String name : names) {
            disk.mount().delete(path(name));
        }
    }

    /// Deletes all files whose names match a regular expression.
    void deleteMatching(String regex) throws IOException {
        delete(names().stream().filter(name -> name.matches(regex)).toArray(String[]::new));
    }
}

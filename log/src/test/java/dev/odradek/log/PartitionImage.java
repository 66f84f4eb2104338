package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// A partition directory on a simulated disk, whose files a test writes directly. The static
/// methods build their content from short texts that fit into the rows of a table.
public class PartitionImage {
    public static final Path DIRECTORY = Path.of("/orders-0");

    /// The size of each batch from [#atOffsets] and [#withEpochs].
    public static final int BATCH_BYTES = batch().of("v").readableBytes();

    public final SimDisk sim;
    private final Set<Path> written = new TreeSet<>();

    /// An action whose disk calls a test observes.
    @FunctionalInterface
    public interface DiskAction {
        void run() throws IOException;
    }

    public PartitionImage() throws IOException {
        this(1);
    }

    /// @param seed determines which unsynced changes survive a power cut
    public PartitionImage(long seed) throws IOException {
        sim = new SimDisk(new Random(seed), new SimClock(), MetadataOrder.ANY);
        sim.mount().createDirectories(DIRECTORY);
        sim.mount().syncDirectory(Path.of("/"));
    }

    public final Disk disk() {
        return sim.mount();
    }

    // --- Content ---------------------------------------------------------------------------------

    public static List<String> words(String text) {
        return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }

    /// Returns batches of one record in leader epoch 1, as in `0 1! 5`. `!` marks a wrong CRC.
    public static ByteBuf atOffsets(String offsets) {
        ByteBuf all = Unpooled.buffer();
        for (String word : words(offsets)) {
            ByteBuf batch = batch().offset(Long.parseLong(word.replace("!", ""))).epoch(1).of("v");
            all.writeBytes(word.endsWith("!") ? damaged(batch) : batch);
        }
        return all;
    }

    /// Returns consecutive batches with the given leader epochs, as in `old 1 1 2`. `old` is a
    /// message in a format without epochs.
    public static ByteBuf withEpochs(long baseOffset, String epochs) {
        ByteBuf all = Unpooled.buffer();
        long offset = baseOffset;
        for (String word : words(epochs)) {
            all.writeBytes(
                    word.equals("old")
                            ? oldMessage(offset)
                            : batch().offset(offset).epoch(Integer.parseInt(word)).of("v"));
            offset++;
        }
        return all;
    }

    /// Returns consecutive batches in leader epoch 1, as in `plain txn1 abort1!`. The digit is the
    /// producer ID, `!` marks a wrong CRC, and `gap` skips an offset.
    public static ByteBuf script(long baseOffset, String script) {
        ByteBuf all = Unpooled.buffer();
        long offset = baseOffset;
        for (String word : words(script)) {
            Batches builder = batch().offset(offset++).epoch(1);
            String producerId = word.replaceAll("\\D", "");
            if (!producerId.isEmpty()) {
                builder.producer(Long.parseLong(producerId), 0, 0);
            }
            ByteBuf batch =
                    switch (word.replaceAll("[\\d!]", "")) {
                        case "gap" -> Unpooled.EMPTY_BUFFER;
                        case "plain", "idempotent" -> builder.of("v");
                        case "txn" -> builder.transactional().of("v");
                        case "empty" -> builder.transactional().of();
                        case "commit" -> builder.transactional().marker(true, 0);
                        case "abort" -> builder.transactional().marker(false, 0);
                        default -> throw new IllegalArgumentException(word);
                    };
            all.writeBytes(word.endsWith("!") ? damaged(batch) : batch);
        }
        return all;
    }

    public static ByteBuf oldMessage(long offset) {
        var compression = org.apache.kafka.common.compress.Compression.NONE;
        var message = new SimpleRecord(1_000, new byte[1]);
        return Unpooled.wrappedBuffer(
                MemoryRecords.withRecords((byte) 1, offset, compression, message).buffer());
    }

    /// Flips a bit in the last record of a batch.
    public static ByteBuf damaged(ByteBuf batch) {
        int at = batch.writerIndex() - 2;
        return batch.setByte(at, batch.getByte(at) ^ 1);
    }

    public static byte[] bytes(ByteBuf... parts) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(parts));
    }

    /// Parses leader epochs in the form `epoch@startOffset`.
    public static LeaderEpochs epochs(String entries) {
        return LeaderEpochs.of(
                words(entries).stream()
                        .map(word -> word.split("@", -1))
                        .map(at -> new EpochEntry(Integer.parseInt(at[0]), Long.parseLong(at[1])))
                        .toList());
    }

    /// Parses aborted transactions in the form `producer:firstOffset-markerOffset/stableOffset`.
    public static List<AbortedTransaction> aborts(String entries) {
        return words(entries).stream()
                .map(word -> Stream.of(word.split("\\D", -1)).mapToLong(Long::parseLong).toArray())
                .map(at -> new AbortedTransaction(at[0], at[1], at[2], at[3]))
                .toList();
    }

    // --- Files -----------------------------------------------------------------------------------

    /// Resolves a name without the leading zeros of its offset, such as `5.log`.
    public static Path path(String name) {
        int digits = Character.isDigit(name.charAt(0)) ? name.indexOf('.') : 20;
        return DIRECTORY.resolve("0".repeat(20 - digits) + name);
    }

    private static String shortName(Path file) {
        return String.valueOf(file.getFileName())
                .replaceFirst("^0+(?=\\d)", "")
                .replaceFirst("\\.\\d+\\.damaged$", ".damaged");
    }

    /// Durably creates or replaces a file.
    public final void write(String name, byte[] content) throws IOException {
        written.add(path(name));
        disk().writeAtomically(path(name), content);
    }

    public final void write(String name, ByteBuf... parts) throws IOException {
        write(name, bytes(parts));
    }

    public final void delete(String names) throws IOException {
        for (String name : words(names)) {
            disk().delete(path(name));
        }
        disk().syncDirectory(DIRECTORY);
    }

    /// Writes a segment with the smallest valid indexes.
    public final void segment(long baseOffset, ByteBuf... batches) throws IOException {
        byte[] content = bytes(batches);
        write(baseOffset + ".log", content);
        offsetIndex(baseOffset, "");
        timeIndex(baseOffset, content.length == 0 ? "" : "1000@" + baseOffset);
    }

    /// @param entries in the form `offset@position`, where the unit is [#BATCH_BYTES]
    public final void offsetIndex(long baseOffset, String entries) throws IOException {
        ByteBuf content = Unpooled.buffer();
        for (String word : words(entries)) {
            String[] fields = word.split("@", -1);
            content.writeInt((int) (Long.parseLong(fields[0]) - baseOffset));
            content.writeInt((int) (Double.parseDouble(fields[1]) * BATCH_BYTES));
        }
        write(baseOffset + ".index", content);
    }

    /// @param entries in the form `timestamp@offset`
    public final void timeIndex(long baseOffset, String entries) throws IOException {
        ByteBuf content = Unpooled.buffer();
        for (String word : words(entries)) {
            String[] fields = word.split("@", -1);
            content.writeLong(Long.parseLong(fields[0]));
            content.writeInt((int) (Long.parseLong(fields[1]) - baseOffset));
        }
        write(baseOffset + ".timeindex", content);
    }

    /// @param entries see [#aborts]
    public final void abortIndex(long baseOffset, String entries) throws IOException {
        ByteBuf content = Unpooled.buffer();
        for (AbortedTransaction each : aborts(entries)) {
            content.writeShort(0).writeLong(each.producerId()).writeLong(each.firstOffset());
            content.writeLong(each.lastOffset()).writeLong(each.lastStableOffset());
        }
        write(baseOffset + ".txnindex", content);
    }

    /// Writes the producer snapshot that results from `batches`.
    public final void snapshot(long offset, ByteBuf... batches) throws IOException {
        var producers = new ProducerStates(disk(), DIRECTORY, ProducerSettings.defaults());
        var scanner = new BatchScanner().over(Unpooled.wrappedBuffer(batches));
        while (scanner.next()) {
            if (producers.replay(scanner.batch()) instanceof CompletedTransaction completed) {
                producers.complete(completed);
            }
        }
        write(offset + ".snapshot", ProducerSnapshot.encode(producers.entries()));
    }

    // --- Inspection ------------------------------------------------------------------------------

    /// Returns the names that end with `suffix`, without leading zeros and without the time in
    /// those of `.damaged` files.
    public final List<String> names(String suffix) {
        return files().map(PartitionImage::shortName)
                .filter(name -> name.endsWith(suffix))
                .toList();
    }

    private Stream<Path> files() {
        return sim.peekNames(DIRECTORY).stream().map(DIRECTORY::resolve);
    }

    /// @param name as in [#names]
    public final byte[] content(String name) {
        Path file = files().filter(each -> shortName(each).equals(name)).findAny().orElseThrow();
        return requireNonNull(sim.peek(file));
    }

    /// Returns the files that a power cut could change, remove or bring back.
    public final List<String> unsynced() {
        return Stream.concat(files(), written.stream())
                .distinct()
                .filter(file -> !Arrays.equals(sim.peek(file), sim.durable(file)))
                .map(PartitionImage::shortName)
                .toList();
    }

    /// Runs `action`, and returns the file name of each of its calls of one kind.
    public final List<String> calls(DiskCall kind, DiskAction action) throws IOException {
        var names = new ArrayList<String>();
        sim.onCall((call, file) -> {
            if (call == kind) {
                names.add(shortName(file));
            }
        });
        action.run();
        sim.onCall((_, _) -> {});
        return names;
    }

    /// Repeats an action that changes no file, and fails another of its reads each time. Checks
    /// that the action reports the error and closes its files.
    public final void failEachRead(DiskAction action) throws IOException {
        int reads = calls(DiskCall.READ, action).size();
        assertThat(reads).isPositive();
        for (int nth = 1; nth <= reads; nth++) {
            sim.fail(DiskCall.READ, _ -> true, nth, DiskError.INPUT_OUTPUT);
            assertThatThrownBy(action::run).as("read %d", nth).hasMessage("Input/output error");
            assertThat(sim.openFiles()).as("after read %d", nth).isEmpty();
        }
    }
}

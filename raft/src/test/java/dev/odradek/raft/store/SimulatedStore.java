package dev.odradek.raft.store;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogScheduler;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.metadata.ConfigRecord;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// A [MetadataStore] on a simulated disk, with segments of four batches. A power cut may undo any
/// directory change that was not synced.
@SuppressWarnings("NullAway.Init") // The constructor opens the store through restart()
final class SimulatedStore {
    static final Path LOG_DIR = Path.of("/metadata");
    static final Path DIRECTORY = LOG_DIR.resolve(PartitionMetadataLog.DIRECTORY_NAME);
    static final int BATCH_BYTES = batch(0, 0).readableBytes();

    final SimClock clock = new SimClock();
    final SimDisk disk = new SimDisk(new SplittableRandom(1), clock, MetadataOrder.ANY);
    MetadataStore store;

    SimulatedStore() throws IOException {
        disk.mount().createDirectories(DIRECTORY);
        disk.mount().syncDirectory(Path.of("/"));
        disk.mount().syncDirectory(LOG_DIR);
        restart(DamagePolicy.REFUSE);
    }

    /// Returns a store with the flushed offsets 0 to 11.
    static SimulatedStore filled(int epoch) throws IOException {
        var node = new SimulatedStore();
        node.append(epoch, 12);
        node.store.log().flush();
        node.store.log().highWatermark(12);
        return node;
    }

    static VersionedRecord config(String name) {
        return VersionedRecord.of(
                new ConfigRecord().resourceType((byte) 4).resourceName("").name(name).value("v"),
                0);
    }

    static Path segment(long baseOffset) {
        return SegmentFiles.path(DIRECTORY, baseOffset, SegmentFiles.Kind.LOG);
    }

    private static ByteBuf batch(long offset, int epoch) {
        ByteBuf bytes = Unpooled.buffer();
        BatchCodec.writeControl(
                bytes, offset, epoch, 1_000, List.of(new QuorumRecord.KraftVersion((short) 1)));
        return bytes;
    }

    /// Kills the process, and opens the store again.
    MetadataStore restart(DamagePolicy policy) throws IOException {
        disk.kill();
        var scheduler =
                new LogScheduler() {
                    @Override
                    public void run(Runnable task) {
                        task.run();
                    }

                    @Override
                    public void schedule(long delayMs, Runnable task) {}
                };
        var environment =
                new LogEnvironment(
                        clock,
                        new HandleCache(disk.mount(), 100),
                        scheduler,
                        new Random(1),
                        ProducerSettings.defaults(),
                        new Timer(clock),
                        _ -> false);
        store =
                MetadataStore.open(
                        disk.mount(),
                        DIRECTORY,
                        PartitionMetadataLog.open(
                                environment, LOG_DIR, 4 * BATCH_BYTES, Long.MAX_VALUE / 2, policy));
        return store;
    }

    /// Appends batches of one control record each.
    void append(int epoch, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            store.log().append(batch(store.log().endOffset(), epoch));
        }
    }

    /// Writes a snapshot whose last record has the timestamp `1000 * offset`.
    OffsetAndEpoch snapshot(long offset, int epoch, VersionedRecord... records) throws IOException {
        var id = new OffsetAndEpoch(offset, epoch);
        try (var writer =
                store.snapshotFiles().create(id, 1_000 * offset, 0, "test", (short) 0, null)) {
            writer.append(List.of(records));
            writer.finish();
        }
        store.onSnapshotWritten(id);
        return id;
    }

    /// Flips a bit that the checksum of the batch at `offset` covers.
    void damageBatch(long offset) throws IOException {
        disk.flipBit(segment(offset / 4 * 4), 8 * (offset % 4 * BATCH_BYTES + 30));
    }

    void damage(OffsetAndEpoch snapshot) throws IOException {
        disk.flipBit(store.snapshotFiles().path(snapshot), 8 * 30);
    }

    List<String> namesEndingWith(String suffix) {
        return disk.peekNames(DIRECTORY).stream().filter(name -> name.endsWith(suffix)).toList();
    }

    /// Returns the files of the directory whose content or name a power cut could change.
    List<String> unsynced(String suffix) {
        return namesEndingWith(suffix).stream()
                .filter(name ->
                        !Arrays.equals(
                                disk.peek(DIRECTORY.resolve(name)),
                                disk.durable(DIRECTORY.resolve(name))))
                .toList();
    }
}

package dev.odradek.broker.tier.lookup;

import static dev.odradek.broker.partition.TestLogs.registration;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.broker.partition.TestTiering.Copy;
import dev.odradek.broker.tier.read.ReaderPool;
import dev.odradek.broker.tier.read.RemoteIndexes;
import dev.odradek.broker.tier.store.MemoryCatalog;
import dev.odradek.broker.tier.store.MemoryStore;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.remote.IndexType;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A tiered partition with a real log, and lookups in an in-memory store. Lookups run only in
/// [#complete] or when the test runs the tasks.
final class LookupFixture implements AutoCloseable {
    private static final int READER_THREADS = 4;

    private final SimClock clock = new SimClock();
    private final TestLogs logs;

    final SimTasks tasks = new SimTasks(clock, new Random(1));
    final MemoryStore store = new MemoryStore();
    final MemoryCatalog catalog = new MemoryCatalog();
    final StoreHealth health = new StoreHealth(clock);
    final ReaderPool readers = new ReaderPool(tasks, clock, () -> READER_THREADS, 100);
    final TierLookups lookups =
            new TierLookups(
                    store,
                    catalog,
                    readers,
                    new RemoteIndexes(store, () -> 1_000_000, null),
                    health,
                    new RealDisk(),
                    new TierLookups.Settings(() -> READER_THREADS, () -> 30_000, () -> false));
    final Partition partition;
    final PartitionLog log;

    LookupFixture(Path path) {
        this(new TestLogs(path));
    }

    LookupFixture(TestLogs logs) {
        this.logs = logs;
        partition = logs.tiered(0, lookups);
        log = partition.log();
    }

    void append(ByteBuf batch) {
        partition.append(batch, AppendOrigin.CLIENT, true);
    }

    /// Rolls the active segment, and copies it to the store.
    Copy copy() {
        Copy copy = TestTiering.rollAndCopy(log);
        store.put(copy.segment(), copy.records(), copy.indexes());
        catalog.add(copy.segment());
        return copy;
    }

    /// Deletes all closed local segments.
    void deleteLocally() {
        TestTiering.deleteLocally(log, log.activeSegmentBaseOffset());
    }

    /// Replaces an index in the store, or removes it.
    void replace(Copy copy, IndexType type, byte @Nullable [] content) {
        var indexes = new EnumMap<>(copy.indexes());
        indexes.compute(type, (_, _) -> content);
        store.put(copy.segment(), copy.records(), indexes);
    }

    /// Begins a leader epoch at `offset`, and removes any later records, as an unclean election
    /// does.
    void beginEpoch(int epoch, long offset) {
        log.truncateTo(offset);
        partition.apply(
                registration(
                        TestLogs.BROKER,
                        epoch,
                        List.of(TestLogs.BROKER),
                        List.of(TestLogs.BROKER)));
    }

    <T> CompletableFuture<T> complete(CompletableFuture<T> lookup) {
        tasks.runDue();
        return lookup;
    }

    @Override
    public void close() {
        logs.close();
    }
}

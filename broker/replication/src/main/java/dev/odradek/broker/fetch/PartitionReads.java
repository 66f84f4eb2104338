package dev.odradek.broker.fetch;

import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// One pass over the partitions of a fetch, which reads each partition in order. If a read would
/// block the thread that started the pass, another thread may finish it, but two threads never run
/// it concurrently.
final class PartitionReads implements Runnable {
    /// A response counts as full once the next batch of this many partitions has exceeded its
    /// remaining space. Looking for a batch that fits would search the files of all others.
    private static final int MISSES_MAX = 4;

    private final List<SessionPartition> requested;
    private final FetchParams params;
    private final PartitionReader reader;
    private final Predicate<PartitionLog> isSlow;
    private final boolean omitsPartitions;
    private final boolean isDenied;
    private final boolean readsRecords;
    private final List<PartitionRead> reads;
    private int bytes;
    private long availableBytes;
    private int misses;
    private boolean isRemote;

    // Whether the partitions span several log directories. Computed lazily, once a directory is
    // slow. Racing threads compute the same value.
    private volatile Spread spread = Spread.UNKNOWN;

    private enum Spread {
        UNKNOWN,
        ONE_DIRECTORY,
        SEVERAL_DIRECTORIES
    }

    /// The next read of the pass. Immutable, so that a worker can perform it while the pass
    /// continues.
    record Step(SessionPartition partition, int bytesMax, boolean atLeastOneBatch) {}

    /// @param omitsPartitions whether the fetch has unchanged partitions that are not in the list
    /// @param isHeld whether the [FetchPipeline] allows no records
    /// @param isSlow whether the directory of a log is slow; thread-safe
    PartitionReads(
            List<SessionPartition> requested,
            boolean omitsPartitions,
            boolean isHeld,
            FetchParams params,
            PartitionReader reader,
            Predicate<PartitionLog> isSlow) {
        this.requested = requested;
        this.omitsPartitions = omitsPartitions;
        this.params = params;
        this.isDenied = params.admission().isDenied();
        this.readsRecords = !isDenied && !isHeld;
        this.reader = reader;
        this.isSlow = isSlow;
        this.reads = new ArrayList<>(requested.size());
    }

    /// Reads the remaining partitions. If the fetch spans several log directories, a partition in a
    /// slow directory returns records only if they are in memory.
    ///
    /// @throws dev.odradek.base.disk.NotResidentException if a non-blocking read needs the disk;
    ///   earlier results are kept
    /// @throws FetchAuthorization.AuthorizationPendingException if the next partition needs a
    ///   blocking authorizer call; earlier results are kept
    @Override
    public void run() {
        Predicate<PartitionLog> isSkipped = this::isSkipped;
        while (!isComplete()) {
            add(
                    reader.read(
                            requested.get(reads.size()),
                            params,
                            remainingBytes(),
                            needsBatch(),
                            isSkipped));
        }
    }

    private int remainingBytes() {
        return !readsRecords || misses >= MISSES_MAX ? 0 : params.bytesMax() - bytes;
    }

    private boolean needsBatch() {
        return readsRecords && bytes == 0;
    }

    /// Whether the pass reads only offsets and errors, because the fetcher's quota is exhausted.
    boolean isDenied() {
        return isDenied;
    }

    boolean isComplete() {
        return reads.size() == requested.size();
    }

    /// Returns the next read. The pass must not be complete.
    Step next() {
        return new Step(requested.get(reads.size()), remainingBytes(), needsBatch());
    }

    /// The log directory of the step's partition. Thread-safe.
    Path directory(Step step) {
        return reader.directory(step.partition(), params.byTopicId());
    }

    /// Performs a read without adding its result. Thread-safe.
    ///
    /// @param mayWait whether to wait even for a slow directory
    PartitionRead read(Step step, boolean mayWait) {
        return reader.read(
                step.partition(),
                params,
                step.bytesMax(),
                step.atLeastOneBatch(),
                log -> !mayWait && isSkipped(log));
    }

    /// Adds the result of the next read.
    void add(PartitionRead read) {
        reads.add(read);
        int sizeBytes = read.sizeBytes();
        bytes += sizeBytes;
        availableBytes += read.availableBytes();
        if (sizeBytes == 0 && bytes > 0 && missingBytes() <= 0 && lackedSpace(read)) {
            misses++;
        }
        isRemote |=
                read.remote() != null
                        || (sizeBytes > 0 && !(read.data().records() instanceof LogSlice));
    }

    private boolean lackedSpace(PartitionRead empty) {
        FetchPosition position = empty.partition().position();
        return misses < MISSES_MAX
                && remainingBytes() < position.bytesMax()
                && empty.source() instanceof Partition source
                && position.sendOffset() < params.bound().offset(source.log().offsets());
    }

    /// Whether a partition has records from remote storage, or waits for them.
    boolean isRemote() {
        return isRemote;
    }

    /// Whether waiting for one log directory may delay partitions of another. Thread-safe.
    boolean mayDelayOthers() {
        if (!omitsPartitions && spread == Spread.UNKNOWN) {
            boolean isSpread =
                    requested.stream()
                            .map(each -> reader.directory(each, params.byTopicId()))
                            .filter(each -> !each.equals(PartitionReader.NO_DIRECTORY))
                            .distinct()
                            .skip(1)
                            .findAny()
                            .isPresent();
            spread = isSpread ? Spread.SEVERAL_DIRECTORIES : Spread.ONE_DIRECTORY;
        }
        return omitsPartitions || spread == Spread.SEVERAL_DIRECTORIES;
    }

    private boolean isSkipped(PartitionLog log) {
        return isSlow.test(log) && mayDelayOthers();
    }

    /// Returns the partitions that have not been read yet.
    List<FetchKey> remaining() {
        return requested.subList(reads.size(), requested.size()).stream()
                .map(SessionPartition::key)
                .toList();
    }

    /// The results so far, in partition order.
    List<PartitionRead> reads() {
        return reads;
    }

    /// The total size of the records read so far, in bytes.
    int bytes() {
        return bytes;
    }

    /// The bytes that must still be appended to reach the fetch's minimum. Records that did not fit
    /// count too: a fetcher that is behind gains nothing by waiting.
    long missingBytes() {
        return params.bytesMin() - availableBytes;
    }

    /// Releases all results.
    void release() {
        reads.forEach(PartitionRead::release);
    }
}

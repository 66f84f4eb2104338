package dev.odradek.broker.fetch;

import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// One pass over the partitions of a fetch. It may be begun by one thread and, when that could not
/// go on, ended by another: never by two at a time.
final class PartitionReads implements Runnable {
    private final List<SessionPartition> wanted;
    private final FetchParams params;
    private final PartitionReader reader;
    private final Predicate<Path> isSlow;
    private final boolean omitsPartitions;
    private final List<PartitionRead> reads;
    private int bytes;

    // Computed when a directory is slow. Threads that race compute the same.
    private volatile Spread spread = Spread.UNKNOWN;

    private enum Spread {
        UNKNOWN,
        ONE_DIRECTORY,
        SEVERAL_DIRECTORIES
    }

    /// The next read of the pass. Immutable, so that a worker can do it while the pass goes on.
    record Step(SessionPartition partition, int bytesMax, boolean atLeastOneBatch) {}

    /// @param omitsPartitions whether the fetch has quiet partitions that `wanted` leaves out
    /// @param isSlow whether the log directory of a partition's directory is slow; thread-safe
    PartitionReads(
            List<SessionPartition> wanted,
            boolean omitsPartitions,
            FetchParams params,
            PartitionReader reader,
            Predicate<Path> isSlow) {
        this.wanted = wanted;
        this.omitsPartitions = omitsPartitions;
        this.params = params;
        this.reader = reader;
        this.isSlow = isSlow;
        this.reads = new ArrayList<>(wanted.size());
    }

    /// Reads the partitions that were not read yet. Partitions in a slow directory return only
    /// records that are in memory, if the fetch has others.
    ///
    /// @throws dev.odradek.base.disk.NotResidentException as the reads in an attempt do; those done
    ///   before are kept
    /// @throws FetchRights.UnknownYetException when somebody has to be asked about the next one; as
    ///   above
    @Override
    public void run() {
        Predicate<Path> isSkipped = this::isSkipped;
        while (!isComplete()) {
            int left = params.bytesMax() - bytes;
            add(reader.read(wanted.get(reads.size()), params, left, bytes == 0, isSkipped));
        }
    }

    boolean isComplete() {
        return reads.size() == wanted.size();
    }

    /// The next read; there must be one.
    Step next() {
        return new Step(wanted.get(reads.size()), params.bytesMax() - bytes, bytes == 0);
    }

    /// The directory of the step's partition. Thread-safe.
    Path directory(Step step) {
        return reader.directory(step.partition(), params.byTopicId());
    }

    /// Does a read without adding it. Thread-safe.
    ///
    /// @param mayWait whether to wait for a slow directory, too
    PartitionRead read(Step step, boolean mayWait) {
        return reader.read(
                step.partition(),
                params,
                step.bytesMax(),
                step.atLeastOneBatch(),
                directory -> !mayWait && isSkipped(directory));
    }

    /// Adds the result of the next read.
    void add(PartitionRead read) {
        reads.add(read);
        bytes += read.sizeBytes();
    }

    /// Whether waiting for one log directory may delay partitions of another. Thread-safe.
    boolean mayDelayOthers() {
        if (!omitsPartitions && spread == Spread.UNKNOWN) {
            boolean isSpread =
                    wanted.stream()
                            .map(each -> reader.directory(each, params.byTopicId()).getParent())
                            .filter(Objects::nonNull)
                            .distinct()
                            .skip(1)
                            .findAny()
                            .isPresent();
            spread = isSpread ? Spread.SEVERAL_DIRECTORIES : Spread.ONE_DIRECTORY;
        }
        return omitsPartitions || spread == Spread.SEVERAL_DIRECTORIES;
    }

    private boolean isSkipped(Path directory) {
        return isSlow.test(directory) && mayDelayOthers();
    }

    /// Those that are not read yet.
    List<FetchKey> left() {
        return wanted.subList(reads.size(), wanted.size()).stream()
                .map(SessionPartition::key)
                .toList();
    }

    /// What was read, in the order of the partitions.
    List<PartitionRead> reads() {
        return reads;
    }

    /// Bytes of records that were read.
    int bytes() {
        return bytes;
    }

    /// Gives back what was read.
    void release() {
        reads.forEach(PartitionRead::release);
    }
}

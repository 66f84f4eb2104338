package dev.odradek.broker.fetch;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.broker.dispatch.FetchRights;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.fetch.PartitionReads.Step;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Continues a pass over a fetch's partitions on the workers of [ColdReads]. A worker waits only
/// for its own log directory, and hands the pass on when it needs another.
///
/// The event loop can [#takeBack] the pass while a worker is blocked. The worker touches the pass
/// only under this object's monitor, and reads outside of it.
final class ColdPass {
    /// A worker then lets other readers of its directory go first.
    private static final int READS_PER_TURN = 16;

    private final PartitionReads reads;
    private final ColdReads coldReads;
    private final Listener listener;
    private volatile Path directory;
    private boolean isTakenBack;

    interface Listener {
        /// Called once, on a worker, also if the pass was taken back. The pass may be incomplete.
        ///
        /// @param hasFailed whether a bug ended it
        void onEnd(ColdPass pass, boolean hasFailed);
    }

    /// @param reads stopped before a read that has to wait
    ColdPass(PartitionReads reads, ColdReads coldReads, Listener listener) {
        this.reads = reads;
        this.coldReads = coldReads;
        this.listener = listener;
        this.directory = reads.directory(reads.next());
    }

    /// @return false if there are no workers any more
    boolean start() {
        return coldReads.execute(directory, this::work);
    }

    PartitionReads reads() {
        return reads;
    }

    /// The log directory that the pass waits for.
    Path logDirectory() {
        return ColdReads.logDirectory(directory);
    }

    /// Returns the pass to the caller. The result of the read in flight will be discarded.
    synchronized void takeBack() {
        isTakenBack = true;
    }

    /// Releases the reads of a pass that the loop can no longer take back.
    synchronized void releaseUnlessTakenBack() {
        if (!isTakenBack) {
            isTakenBack = true;
            reads.release();
        }
    }

    private void work() {
        boolean hasFailed = true;
        boolean isHandedOn = false;
        try {
            isHandedOn = readOn() && start();
            hasFailed = false;
        } catch (FetchRights.UnknownYetException _) {
            // The loop runs into the same partition, and queries the authorizer.
            hasFailed = false;
        } finally {
            if (!isHandedOn) {
                listener.onEnd(this, hasFailed);
            }
        }
    }

    /// @return whether the pass needs another turn, in `directory`
    private boolean readOn() {
        Path own = logDirectory();
        int waitingReads = 0;
        for (Step step = next(); step != null; step = next()) {
            Step current = step;
            Path wanted = reads.directory(current);
            boolean mayWait =
                    ColdReads.logDirectory(wanted).equals(own) && waitingReads++ < READS_PER_TURN;
            if (mayWait) {
                add(reads.read(current, true));
            } else if (!ResidentReads.attempt(() -> add(reads.read(current, false)))) {
                return moveTo(wanted);
            }
        }
        return false;
    }

    private synchronized @Nullable Step next() {
        return isTakenBack || reads.isComplete() ? null : reads.next();
    }

    private synchronized boolean moveTo(Path partitionDirectory) {
        if (!isTakenBack) {
            directory = partitionDirectory;
        }
        return !isTakenBack;
    }

    private void add(PartitionRead read) {
        synchronized (this) {
            if (!isTakenBack) {
                reads.add(read);
                return;
            }
        }
        read.release();
    }
}

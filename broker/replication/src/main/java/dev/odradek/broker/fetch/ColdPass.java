package dev.odradek.broker.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.fetch.PartitionReads.Step;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Continues a pass over a fetch's partitions ([PartitionReads]) on the worker threads of
/// [ColdReads], because the next read would block on a disk. A worker blocks only on its own log
/// directory. When the pass needs another directory, it is handed to that directory's workers.
///
/// The event loop can [#takeBack] the pass while a worker is blocked. This is safe because the
/// worker accesses the pass only while holding this object's monitor, and does not hold the monitor
/// while reading from disk.
final class ColdPass {
    /// The number of blocking reads after which a worker yields to other readers of its directory.
    private static final int READS_PER_TURN = 16;

    private final PartitionReads reads;
    private final ColdReads coldReads;
    private final Listener listener;
    private volatile Path directory;

    @GuardedBy("this")
    private boolean isTakenBack;

    interface Listener {
        /// Called once, on a worker, even if the pass was taken back. The pass may be incomplete.
        ///
        /// @param hasFailed whether the pass ended with an internal error
        void onEnd(ColdPass pass, boolean hasFailed);
    }

    /// @param reads a pass that stopped before a read that would block
    ColdPass(PartitionReads reads, ColdReads coldReads, Listener listener) {
        this.reads = reads;
        this.coldReads = coldReads;
        this.listener = listener;
        this.directory = reads.directory(reads.next());
    }

    /// @return false if the workers have shut down
    boolean start() {
        return coldReads.execute(directory, this::work);
    }

    PartitionReads reads() {
        return reads;
    }

    /// The log directory that the pass is waiting for.
    Path logDirectory() {
        return directory;
    }

    /// Returns the pass to the caller. The result of the read in flight will be discarded.
    synchronized void takeBack() {
        isTakenBack = true;
    }

    /// Releases the results read so far, unless the pass was taken back. Called when the event loop
    /// has shut down.
    synchronized void releaseUnlessTakenBack() {
        if (!isTakenBack) {
            isTakenBack = true;
            reads.release();
        }
    }

    private void work() {
        boolean hasFailed = true;
        boolean isHandedOff = false;
        try {
            isHandedOff = continueReading() && start();
            hasFailed = false;
        } catch (FetchAuthorization.AuthorizationPendingException _) {
            // The event loop will reach the same partition and query the authorizer.
            hasFailed = false;
        } finally {
            if (!isHandedOff) {
                listener.onEnd(this, hasFailed);
            }
        }
    }

    /// @return whether the pass is incomplete and must be queued again, for the workers of
    ///   `directory`
    private boolean continueReading() {
        Path own = directory;
        int waitingReads = 0;
        for (Step step = next(); step != null; step = next()) {
            Step current = step;
            Path wanted = reads.directory(current);
            boolean mayWait = wanted.equals(own) && waitingReads++ < READS_PER_TURN;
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

    private synchronized boolean moveTo(Path wanted) {
        if (!isTakenBack) {
            directory = wanted;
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

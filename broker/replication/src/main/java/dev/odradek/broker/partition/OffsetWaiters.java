package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.slf4j.LoggerFactory;

/// Callbacks that wait for the high watermark, or another offset of the log, to reach a target.
/// Ordered by target offset.
@OwnedBy("the partition's lock")
final class OffsetWaiters {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(OffsetWaiters.class));

    private final PriorityQueue<Entry> entries =
            new PriorityQueue<>(Comparator.comparingLong(Entry::endOffset));

    private record Entry(long endOffset, CommitWaiter waiter) {}

    /// @param endOffset the offset that satisfies the waiter
    void add(long endOffset, CommitWaiter waiter) {
        entries.add(new Entry(endOffset, waiter));
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    void remove(CommitWaiter waiter) {
        entries.removeIf(entry -> entry.waiter().equals(waiter));
    }

    /// Removes and returns the waiters that `offset` satisfies. The caller notifies them after
    /// releasing the lock.
    List<CommitWaiter> removeReached(long offset) {
        if (entries.isEmpty() || entries.peek().endOffset() > offset) {
            return List.of();
        }
        List<CommitWaiter> reached = new ArrayList<>();
        while (!entries.isEmpty() && entries.peek().endOffset() <= offset) {
            reached.add(entries.poll().waiter());
        }
        return reached;
    }

    List<CommitWaiter> all() {
        return entries.isEmpty() ? List.of() : entries.stream().map(Entry::waiter).toList();
    }

    /// Removes and returns all waiters, for when this broker is no longer the leader.
    List<CommitWaiter> removeAll() {
        List<CommitWaiter> all = all();
        entries.clear();
        return all;
    }

    /// Notifies the waiters. A failing callback affects neither the other waiters nor the appending
    /// thread.
    static void notifyWaiters(List<CommitWaiter> waiters, ErrorCode error) {
        for (CommitWaiter waiter : waiters) {
            try {
                waiter.onComplete(error);
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("running a commit callback", bug);
            }
        }
    }
}

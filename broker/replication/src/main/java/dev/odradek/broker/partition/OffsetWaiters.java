package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.slf4j.LoggerFactory;

/// Who waits until the high watermark, or another offset of the log, has come that far; the lowest
/// offset first.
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

    /// Takes out those that an offset satisfies; the caller tells them after it has let go of the
    /// lock.
    List<CommitWaiter> reached(long offset) {
        if (entries.isEmpty() || entries.peek().endOffset() > offset) {
            return List.of();
        }
        List<CommitWaiter> reached = new ArrayList<>();
        while (!entries.isEmpty() && entries.peek().endOffset() <= offset) {
            reached.add(entries.poll().waiter());
        }
        return reached;
    }

    /// Takes out all: this broker leads no longer.
    List<CommitWaiter> all() {
        List<CommitWaiter> all = entries.stream().map(Entry::waiter).toList();
        entries.clear();
        return all;
    }

    /// One who cannot take it keeps neither the others from hearing of it nor whoever appended from
    /// going on.
    static void tell(List<CommitWaiter> waiters, ErrorCode error) {
        for (CommitWaiter waiter : waiters) {
            try {
                waiter.onDecided(error);
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("running a commit callback", bug);
            }
        }
    }
}

package dev.odradek.broker.repair;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the batches at offsets that are read again and again. A fetch sends the file's bytes
/// unseen, so a wrong checksum shows only in a consumer, follower or coordinator that starts over.
///
/// Reads are counted in a small hash table without locks. A lost count only delays a verification.
final class RepeatedReads {
    private static final Logger log = LoggerFactory.getLogger(RepeatedReads.class);

    private static final int SLOT_BITS = 12;
    private static final int QUEUED_MAX = 32;

    /// A slot holds a hash above these bits, and the number of reads in them.
    private static final long COUNT_MASK = 0xF;

    /// An offset is verified at its second, its fourth, and each eighth read.
    private static final int PERIOD = 8;

    private record Read(PartitionLog log, long offset, int sizeBytes) {}

    private final DirectoryIo io;
    private final ReadBudget budget;
    private final long[] slots = new long[1 << SLOT_BITS];

    // The head is being verified, or waits for the budget.
    @GuardedBy("this")
    private final Queue<Read> queue = new ArrayDeque<>();

    RepeatedReads(DirectoryIo io, ReadBudget budget) {
        this.io = io;
        this.budget = budget;
    }

    void onRead(PartitionLog from, long offset, int sizeBytes) {
        long hash =
                (offset + ((long) from.topicPartition().hashCode() << 32) + 1)
                        * 0x9E3779B97F4A7C15L;
        int index = (int) (hash >>> (Long.SIZE - SLOT_BITS));
        long key = hash << Long.bitCount(COUNT_MASK);
        long slot = slots[index];
        long count = (slot & ~COUNT_MASK) == key ? (slot & COUNT_MASK) + 1 : 1;
        count = count == 2 * PERIOD ? PERIOD : count;
        slots[index] = key | count;
        if (count > 1 && Long.bitCount(count) == 1 && enqueue(new Read(from, offset, sizeBytes))) {
            io.run(this::verifyHead);
        }
    }

    /// @return whether the read is the only one in the queue
    private synchronized boolean enqueue(Read read) {
        return queue.size() < QUEUED_MAX && queue.add(read) && queue.size() == 1;
    }

    private void verifyHead() {
        Read read;
        synchronized (this) {
            read = queue.element();
        }
        long startNanos = budget.nowNanos();
        try {
            read.log().repair().verify(read.offset(), read.sizeBytes());
        } catch (LogFailureException e) {
            log.debug(
                    "Failed to verify {}; the log has reported any damage: {}", read, e.toString());
        } finally {
            io.schedule(budget.spend(read.sizeBytes(), startNanos), this::next);
        }
    }

    private void next() {
        synchronized (this) {
            queue.remove();
            if (queue.isEmpty()) {
                return;
            }
        }
        verifyHead();
    }
}

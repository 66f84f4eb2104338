package dev.odradek.broker.tier.copy;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.NextCopy;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The segments that are leased for copies. A broker that stops abandons its copies, and must still
/// close their files, because it may be embedded in a process that continues.
///
/// Thread-safe.
final class Leases {
    private final WorkerPool disk;
    private final Set<ClosedSegment> open = Collections.synchronizedSet(new LinkedHashSet<>());

    Leases(WorkerPool disk) {
        this.disk = disk;
    }

    /// Leases the segment with `offset`, if it may be copied. Blocks on the disk.
    NextCopy open(Partition replica, long offset) {
        NextCopy next = replica.read(log -> log.tiering().nextToCopy(offset));
        if (next instanceof ClosedSegment segment) {
            open.add(segment);
        }
        return next;
    }

    /// Closes a lease in the background, because that may block on the disk.
    void close(ClosedSegment segment) {
        var _ = disk.tryExecute(() -> closeNow(segment));
    }

    /// Closes all leases. Blocks on the disk.
    void closeAll() {
        List.copyOf(open).forEach(this::closeNow);
    }

    private void closeNow(ClosedSegment segment) {
        if (open.remove(segment)) {
            segment.close();
        }
    }
}

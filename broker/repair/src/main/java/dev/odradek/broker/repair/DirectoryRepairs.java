package dev.odradek.broker.repair;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/// Repairs the damaged logs of one log directory, one at a time, and repeats failed attempts.
/// Thread-safe.
final class DirectoryRepairs {
    private final RepairContext context;
    private final DirectoryIo io;

    // The logs that are due, being repaired, or waiting for their next attempt.
    @GuardedBy("this")
    private final Map<TopicPartition, DamagedLog> damaged = new HashMap<>();

    // The head is being repaired.
    @GuardedBy("this")
    private final Queue<DamagedLog> due = new ArrayDeque<>();

    DirectoryRepairs(RepairContext context, DirectoryIo io) {
        this.context = context;
        this.io = io;
    }

    synchronized void add(TopicPartition partition) {
        if (!damaged.containsKey(partition)) {
            var added = new DamagedLog(context, io, partition);
            damaged.put(partition, added);
            added.watchLeadership();
            enqueue(added);
        }
    }

    /// Returns the logs that are damaged now. Does not visit the others.
    synchronized List<PartitionLog> damagedLogs() {
        var logs = new ArrayList<PartitionLog>();
        for (TopicPartition each : damaged.keySet()) {
            if (context.logIn(io, each) instanceof PartitionLog log && log.isDamaged()) {
                logs.add(log);
            }
        }
        return logs;
    }

    private synchronized void enqueue(DamagedLog log) {
        due.add(log);
        if (due.size() == 1) {
            io.run(this::repairHead);
        }
    }

    private void repairHead() {
        DamagedLog head;
        PartitionLog log;
        synchronized (this) {
            head = due.element();
            log = context.logIn(io, head.partition());
            // A segment is marked before it is reported, so damage after this check is added again.
            if (log == null || !log.isDamaged() || context.isStopped()) {
                damaged.remove(head.partition());
                head.end();
                next();
                return;
            }
        }
        Consumer<RepairAttempt.Result> onDone =
                result -> {
                    // A repaired log waits too, so that a false alarm cannot repeat at once.
                    io.schedule(head.onAttempt(log, result), () -> enqueue(head));
                    next();
                };
        if (head.abandonedResult(log) instanceof RepairAttempt.Result abandoned) {
            onDone.accept(abandoned);
        } else {
            new RepairAttempt(context, log, head.beginAttempt(), onDone).start();
        }
    }

    private synchronized void next() {
        due.remove();
        if (!due.isEmpty()) {
            io.run(this::repairHead);
        }
    }
}

package dev.odradek.raft.core;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/// Delayed fetches, which the leader completes when there is new data or when they time out.
final class FetchPurgatory {
    private final List<Waiting> waiting = new ArrayList<>();

    private record Waiting(RaftEvent.FetchRequested fetch, long deadlineMs) {}

    void add(RaftEvent.FetchRequested fetch, long deadlineMs) {
        waiting.add(new Waiting(fetch, deadlineMs));
    }

    List<RaftEvent.FetchRequested> take(Predicate<RaftEvent.FetchRequested> due) {
        return takeIf(entry -> due.test(entry.fetch));
    }

    List<RaftEvent.FetchRequested> takeExpired(long nowMs) {
        return takeIf(entry -> nowMs >= entry.deadlineMs);
    }

    List<RaftEvent.FetchRequested> takeAll() {
        return takeIf(_ -> true);
    }

    private List<RaftEvent.FetchRequested> takeIf(Predicate<Waiting> due) {
        var taken = new ArrayList<RaftEvent.FetchRequested>();
        for (Iterator<Waiting> entries = waiting.iterator(); entries.hasNext(); ) {
            Waiting entry = entries.next();
            if (due.test(entry)) {
                taken.add(entry.fetch);
                entries.remove();
            }
        }
        return taken;
    }

    /// Returns the earliest deadline, or [Long#MAX_VALUE] if no fetch is waiting.
    long nextDeadlineMs() {
        long nextMs = Long.MAX_VALUE;
        for (Waiting entry : waiting) {
            nextMs = Math.min(nextMs, entry.deadlineMs);
        }
        return nextMs;
    }
}

package dev.odradek.broker.peer;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The items that wait to be sent to one node. That node serves the requests of a connection one at
/// a time, so one request is in flight, and the items that arrive meanwhile share the next.
///
/// ```
/// idle --add--> claimed --sendNext--> in flight --complete--> in flight again, or idle
/// ```
///
/// @param <T> the items
@OwnedBy("its monitor, which is not held while sending or running callbacks")
public abstract class Outbox<T> {
    private List<T> queued = new ArrayList<>();
    private boolean isBusy;

    /// Sends a batch, which is not empty, as one request. Its outcome must lead to [#complete].
    protected abstract void send(List<T> batch);

    /// Returns the filter for the batch that starts with `first`. It sees each queued item once, in
    /// order, and must accept `first`. The items that it rejects stay queued.
    protected Predicate<T> newBatch(T first) {
        return _ -> true;
    }

    /// Queues an item.
    ///
    /// @return whether the outbox was idle; the caller must then call [#sendNext], and may add more
    ///   items first
    public final synchronized boolean add(T item) {
        queued.add(item);
        boolean wasIdle = !isBusy;
        isBusy = true;
        return wasIdle;
    }

    /// Sends the next batch, if there is one.
    public final void sendNext() {
        List<T> batch = takeBatch();
        if (!batch.isEmpty()) {
            send(batch);
        }
    }

    /// Reports the outcome of the request in flight, and then sends the next, which includes the
    /// items that `report` adds.
    protected final void complete(Runnable report) {
        try {
            report.run();
        } finally {
            sendNext();
        }
    }

    /// Removes and returns all items that have not been sent.
    protected final synchronized List<T> takeAll() {
        List<T> all = queued;
        queued = new ArrayList<>();
        return all;
    }

    private synchronized List<T> takeBatch() {
        isBusy = !queued.isEmpty();
        if (!isBusy) {
            return List.of();
        }
        Predicate<T> fits = newBatch(queued.getFirst());
        var batch = new ArrayList<T>(queued.size());
        for (T item : takeAll()) {
            (fits.test(item) ? batch : queued).add(item);
        }
        return batch;
    }
}

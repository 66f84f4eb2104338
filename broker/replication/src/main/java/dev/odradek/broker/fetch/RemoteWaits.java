package dev.odradek.broker.fetch;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.broker.partition.RemoteRead;
import java.util.List;
import java.util.stream.Stream;

/// The wait of one fetch for remote storage, the counterpart of Kafka's `RemoteFetch` purgatory. It
/// lasts `remote.fetch.max.wait.ms`, whatever maximum wait the client has requested.
@OwnedBy("the event loop of its fetch")
final class RemoteWaits {
    private final FetchMeters meters;
    private final Runnable onArrival;
    private final Runnable onTimeout;
    private final ScheduledTask timer;
    private final int initialCount;
    private List<RemoteRead.Waiting> watched = List.of();
    private boolean isExpired;

    /// Begins the wait.
    ///
    /// @param first not empty
    /// @param onArrival called on any thread when the fetch should read again
    /// @param onTimeout called on `loop`
    RemoteWaits(
            List<RemoteRead.Waiting> first,
            FetchMeters meters,
            TaskQueue loop,
            Runnable onArrival,
            Runnable onTimeout) {
        this.meters = meters;
        this.onArrival = onArrival;
        this.onTimeout = onTimeout;
        this.initialCount = first.size();
        this.timer = loop.schedule(first.getFirst().waitMsMax(), this::expire);
        meters.remoteWaiting().begin(initialCount);
    }

    /// Returns what the reads are waiting for.
    static List<RemoteRead.Waiting> of(List<PartitionRead> reads) {
        return reads.stream().flatMap(read -> Stream.ofNullable(read.remote())).toList();
    }

    boolean isExpired() {
        return isExpired;
    }

    void watch(List<RemoteRead.Waiting> waiting) {
        watched = waiting;
        waiting.forEach(each -> each.arrival().watch(onArrival));
    }

    void unwatch() {
        watched.forEach(each -> each.arrival().unwatch(onArrival));
        watched = List.of();
    }

    private void expire() {
        isExpired = true;
        meters.remoteExpirations().mark(1);
        onTimeout.run();
    }

    void end() {
        timer.cancel();
        meters.remoteWaiting().end(initialCount);
    }
}

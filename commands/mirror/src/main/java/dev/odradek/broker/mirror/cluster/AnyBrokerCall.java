package dev.odradek.broker.mirror.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends one request to a list of brokers in turn, and completes with the first response.
///
/// A read does not wait for the timeout of a silent broker. After [#HEDGE_DELAY_MS] it is also sent
/// to the next broker, and stays in flight to the first, which may only be slow.
final class AnyBrokerCall<R> {
    private static final long HEDGE_DELAY_MS = 500;

    private final TaskQueue loop;
    private final BrokerReachability reachability;
    private final Function<PeerAddress, CompletableFuture<R>> send;
    private final Queue<PeerAddress> untried;
    private final boolean isRead;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private Throwable failure = new MirrorException("No bootstrap server");
    private int inFlight;

    /// Whether the request was hedged while a reachable broker had it. That happens only once, so
    /// that a request that is slow on every broker does not multiply the cluster's load.
    private boolean hasDuplicated;

    /// @param isRead whether several brokers may handle the request at once
    AnyBrokerCall(
            TaskQueue loop,
            BrokerReachability reachability,
            List<PeerAddress> brokers,
            boolean isRead,
            Function<PeerAddress, CompletableFuture<R>> send) {
        this.loop = loop;
        this.reachability = reachability;
        this.untried = new ArrayDeque<>(brokers);
        this.isRead = isRead;
        this.send = send;
    }

    CompletableFuture<R> start() {
        tryNext();
        return result;
    }

    private void tryNext() {
        PeerAddress broker = untried.poll();
        if (broker == null) {
            if (inFlight == 0) {
                result.completeExceptionally(failure);
            }
            return;
        }
        ScheduledTask hedge = scheduleHedge(broker);
        inFlight++;
        var _ =
                completedFuture(broker)
                        .thenCompose(send)
                        .whenComplete((response, error) -> {
                            inFlight--;
                            if (hedge != null) {
                                hedge.cancel();
                            }
                            if (error == null) {
                                result.complete(response);
                            } else {
                                onFailure(error);
                            }
                        });
    }

    private @Nullable ScheduledTask scheduleHedge(PeerAddress broker) {
        return isRead && !untried.isEmpty()
                ? loop.schedule(HEDGE_DELAY_MS, () -> hedge(broker))
                : null;
    }

    private void hedge(PeerAddress silent) {
        boolean isDuplicate = reachability.isReachable(silent);
        reachability.onSilence(silent);
        if (!result.isDone() && !(isDuplicate && hasDuplicated)) {
            hasDuplicated |= isDuplicate;
            tryNext();
        }
    }

    private void onFailure(Throwable error) {
        // A broker that is down must not hide that another has rejected the credentials.
        if (MirrorException.isRetriable(failure)) {
            failure = error;
        }
        if (!result.isDone()) {
            tryNext();
        }
    }
}

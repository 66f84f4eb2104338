package dev.odradek.broker.forward;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request in flight to the active controller, retried across controller failovers. At most one
/// attempt is in progress, because a controller would run each copy that it receives.
///
/// ```
///   FINDING --leader known--> SENT --response--> COMPLETED
///      ^                        |
///      \--connection lost, NOT_CONTROLLER, or leader changed
/// ```
@OwnedBy("the queue passed to the constructor")
final class ControllerCall<Q extends Message, R extends Message> {
    private static final Logger log = LoggerFactory.getLogger(ControllerCall.class);
    private static final long NANOS_PER_MS = 1_000_000;

    // Bounds of the backoff after a failed attempt.
    private static final long BACKOFF_MS = 10;
    private static final long BACKOFF_MS_MAX = 100;

    /// How often a pending request checks that its controller is still the leader. The check is
    /// needed because a hung controller keeps its connections open, so the request would not fail.
    private static final long LEADER_CHECK_MS = 200;

    /// The timeout of a single attempt. Source: `controller.socket.timeout.ms` and its default.
    private static final long ATTEMPT_TIMEOUT_MS_MAX = 30_000;

    private final LeaderView leader;
    private final ControllerChannel local;
    private final PeerChannels channels;
    private final TaskQueue queue;
    private final Clock clock;
    private final ChannelPurpose purpose;
    private final ControllerRequest<Q, R> request;
    private final LongConsumer onCommitted;
    private final Consumer<R> onResponse;
    private final long deadlineNanos;

    /// Whether the call has completed. Atomic because the local controller responds on its own
    /// thread.
    private final AtomicBoolean completed = new AtomicBoolean();

    private final ExponentialBackoff backoff = new ExponentialBackoff(BACKOFF_MS, BACKOFF_MS_MAX);

    /// The number of ended attempts, which identifies the one in progress.
    private int endedAttempts;

    ControllerCall(
            LeaderView leader,
            ControllerChannel local,
            PeerChannels channels,
            TaskQueue queue,
            Clock clock,
            ChannelPurpose purpose,
            ControllerRequest<Q, R> request,
            LongConsumer onCommitted,
            Consumer<R> onResponse) {
        this.leader = leader;
        this.local = local;
        this.channels = channels;
        this.queue = queue;
        this.clock = clock;
        this.purpose = purpose;
        this.request = request;
        this.onCommitted = onCommitted;
        this.onResponse = onResponse;
        this.deadlineNanos = clock.nanoTime() + purpose.timeoutMs() * NANOS_PER_MS;
    }

    /// Starts the call. May be called on any thread.
    void begin() {
        if (leader.isLocal()) {
            sendLocally();
        } else {
            onQueue(this::attempt);
        }
    }

    private void onQueue(Runnable task) {
        if (!queue.tryExecute(task)) {
            // The node is shutting down, and the queue runs no more tasks.
            fail(ErrorCode.REQUEST_TIMED_OUT);
        }
    }

    private void attempt() {
        long leftMs = (deadlineNanos - clock.nanoTime()) / NANOS_PER_MS;
        if (leftMs <= 0) {
            fail(ErrorCode.REQUEST_TIMED_OUT);
            return;
        }
        if (leader.isLocal()) {
            sendLocally();
            return;
        }
        LeaderView.Remote target = leader.remote();
        if (target == null) {
            retry("no active controller is known");
            return;
        }
        int number = endedAttempts;
        request.sendTo(
                purpose.channel(channels, target.address()),
                (int) Math.min(leftMs, ATTEMPT_TIMEOUT_MS_MAX),
                outcome -> onQueue(() -> onOutcome(number, outcome)));
        scheduleLeaderCheck(number, target);
    }

    /// Sends the request to the local controller, which responds exactly once even if it loses
    /// leadership.
    private void sendLocally() {
        request.sendLocally(
                local,
                response -> {
                    if (NotControllerErrors.isPresentIn(response)) {
                        onQueue(() -> retry("this node is not the active controller"));
                    } else {
                        complete(response);
                    }
                });
    }

    private void onOutcome(int number, ControllerOutcome<R> outcome) {
        switch (outcome) {
            case ControllerOutcome.Responded<R>(R response, long committedOffset) -> {
                onCommitted.accept(committedOffset);
                complete(response);
            }
            case ControllerOutcome.Failed<R>(ErrorCode error) -> fail(error);
            case ControllerOutcome.Retry<R>(String reason) -> {
                if (number == endedAttempts) {
                    endedAttempts++;
                    retry(reason);
                }
            }
        }
    }

    /// Resends the request if another controller has become the leader since it was sent.
    private void scheduleLeaderCheck(int number, LeaderView.Remote target) {
        queue.schedule(
                LEADER_CHECK_MS,
                () -> {
                    if (completed.get() || number != endedAttempts) {
                        return;
                    }
                    LeaderView.Remote now = leader.remote();
                    if (leader.isLocal() || (now != null && now.nodeId() != target.nodeId())) {
                        log.debug(
                                "Resending {} request because the active controller changed",
                                request.api());
                        endedAttempts++;
                        attempt();
                    } else {
                        scheduleLeaderCheck(number, target);
                    }
                });
    }

    private void retry(String reason) {
        if (completed.get()) {
            return;
        }
        log.debug("Retrying {} request to the controller: {}", request.api(), reason);
        queue.schedule(backoff.onFailure(), this::attempt);
    }

    private void fail(ErrorCode error) {
        complete(request.api().errorReply(request.message(), request.apiVersion(), error));
    }

    /// Only the first response counts, because a former controller may respond after the request
    /// was resent.
    private void complete(R response) {
        if (completed.compareAndSet(false, true)) {
            onResponse.accept(response);
        }
    }
}

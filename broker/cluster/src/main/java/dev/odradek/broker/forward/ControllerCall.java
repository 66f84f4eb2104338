package dev.odradek.broker.forward;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request in flight to the active controller, retried across controller failovers.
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
    private static final long RETRY_FIRST_MS = 10;
    private static final long RETRY_LAST_MS = 100;

    /// How often a pending request checks that its controller is still the leader. A hung process
    /// keeps its connections open.
    private static final long LOOK_MS = 200;

    /// The timeout of a single attempt. Source: `controller.socket.timeout.ms` and its default.
    private static final long ASK_MS_MAX = 30_000;

    private final LeaderView leader;
    private final ControllerChannel local;
    private final PeerChannels channels;
    private final TaskQueue queue;
    private final Clock clock;
    private final ChannelPurpose purpose;
    private final ControllerRequest<Q, R> request;
    private final Consumer<R> onAnswer;
    private final long deadlineNanos;

    /// Shared with the local controller, which responds on its own queue.
    private final AtomicBoolean answered = new AtomicBoolean();

    private final ExponentialBackoff backoff =
            new ExponentialBackoff(RETRY_FIRST_MS, RETRY_LAST_MS);
    private int tries;

    ControllerCall(
            LeaderView leader,
            ControllerChannel local,
            PeerChannels channels,
            TaskQueue queue,
            Clock clock,
            ChannelPurpose purpose,
            ControllerRequest<Q, R> request,
            Consumer<R> onAnswer) {
        this.leader = leader;
        this.local = local;
        this.channels = channels;
        this.queue = queue;
        this.clock = clock;
        this.purpose = purpose;
        this.request = request;
        this.onAnswer = onAnswer;
        this.deadlineNanos = clock.nanoTime() + purpose.timeoutMs() * NANOS_PER_MS;
    }

    /// Starts the call. May be called on any thread.
    void begin() {
        if (leader.isHere()) {
            askLocal();
        } else {
            onQueue(this::look);
        }
    }

    private void onQueue(Runnable task) {
        if (!queue.tryExecute(task)) {
            // The node is shutting down, and the queue runs no more tasks.
            refuse(ErrorCode.REQUEST_TIMED_OUT);
        }
    }

    private void look() {
        long leftMs = (deadlineNanos - clock.nanoTime()) / NANOS_PER_MS;
        if (leftMs <= 0) {
            refuse(ErrorCode.REQUEST_TIMED_OUT);
            return;
        }
        if (leader.isHere()) {
            askLocal();
            return;
        }
        PeerAddress address = leader.elsewhere();
        if (address == null) {
            again("no active controller is known");
            return;
        }
        int number = ++tries;
        request.ask(
                channels.channel(purpose.name(), address),
                (int) Math.min(leftMs, ASK_MS_MAX),
                reply -> onQueue(() -> onReply(number, reply)));
        watch(number, address);
    }

    /// Sends the request to the local controller, which responds exactly once even if it loses
    /// leadership.
    private void askLocal() {
        request.askHere(
                local,
                response -> {
                    if (NotController.isSaidBy(response)) {
                        onQueue(() -> again("this node is not the active controller"));
                    } else {
                        answer(response);
                    }
                });
    }

    private void onReply(int number, ControllerReply<R> reply) {
        switch (reply) {
            case ControllerReply.Answer<R>(R response) -> answer(response);
            case ControllerReply.Refused<R>(ErrorCode error) -> refuse(error);
            case ControllerReply.Retry<R>(String reason) -> {
                if (number == tries) {
                    again(reason);
                }
            }
        }
    }

    /// Resends the request if another controller has become the leader since it was sent.
    private void watch(int number, PeerAddress asked) {
        queue.schedule(
                LOOK_MS,
                () -> {
                    if (answered.get() || number != tries) {
                        return;
                    }
                    PeerAddress now = leader.elsewhere();
                    if (leader.isHere() || (now != null && !now.equals(asked))) {
                        log.debug("Resending {} request because the active controller changed", request.api());
                        tries++;
                        look();
                    } else {
                        watch(number, asked);
                    }
                });
    }

    private void again(String reason) {
        if (answered.get()) {
            return;
        }
        log.debug("Retrying {} request to the controller: {}", request.api(), reason);
        queue.schedule(backoff.onFailure(), this::look);
    }

    private void refuse(ErrorCode error) {
        answer(request.api().errorReply(request.message(), request.apiVersion(), error));
    }

    /// Only the first response counts, because a former controller may respond after the request
    /// was resent.
    private void answer(R response) {
        if (answered.compareAndSet(false, true)) {
            onAnswer.accept(response);
        }
    }
}

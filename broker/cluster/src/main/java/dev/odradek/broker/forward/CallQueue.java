package dev.odradek.broker.forward;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayDeque;

/// Limits the forwarded calls in progress, so that each has a connection to itself. The others wait
/// here and not behind a request at the controller, where a call could time out, be retried, and
/// still run after the client's next request.
@OwnedBy("the queue passed to the constructor")
final class CallQueue {
    /// Less than the size of a channel pool.
    static final int RUNNING_MAX = 8;

    private final TaskQueue queue;
    private final ArrayDeque<ControllerCall<?, ?>> waiting = new ArrayDeque<>();
    private int running;

    CallQueue(TaskQueue queue) {
        this.queue = queue;
    }

    /// Begins the call in its turn. May be called on any thread.
    ///
    /// @param call must call [#onCompleted]
    void submit(ControllerCall<?, ?> call) {
        boolean isAccepted =
                queue.tryExecute(() -> {
                    waiting.add(call);
                    beginWaiting();
                });
        if (!isAccepted) {
            // The node is shutting down, so the call fails.
            call.begin();
        }
    }

    /// May be called on any thread.
    void onCompleted() {
        queue.tryExecute(() -> {
            running--;
            beginWaiting();
        });
    }

    private void beginWaiting() {
        while (running < RUNNING_MAX && !waiting.isEmpty()) {
            running++;
            waiting.remove().begin();
        }
    }
}

package dev.odradek.broker.mirror.compare;

import dev.odradek.base.task.TaskQueue;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Limits how many asynchronous tasks run at once. Tasks begin in the order of their submission.
final class Lanes {
    private record Waiting(int lanes, CompletableFuture<Boolean> turn) {}

    private final TaskQueue loop;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private int free;

    Lanes(TaskQueue loop, int count) {
        this.loop = loop;
        this.free = count;
    }

    /// @param lanes the number of lanes that the task occupies, at most all of them
    <T> CompletableFuture<T> run(int lanes, Supplier<CompletableFuture<T>> task) {
        var turn = new CompletableFuture<Boolean>();
        waiting.add(new Waiting(lanes, turn));
        admit();
        return turn.thenCompose(_ -> task.get())
                .whenComplete((_, _) -> {
                    free += lanes;
                    admit();
                });
    }

    private void admit() {
        while (!waiting.isEmpty() && waiting.element().lanes <= free) {
            Waiting next = waiting.remove();
            free -= next.lanes;
            loop.execute(() -> next.turn.complete(true));
        }
    }
}

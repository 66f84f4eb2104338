package dev.odradek.base.text;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/// Runs a deeply recursive call on a temporary thread. The caller waits for it, so the call may use
/// the caller's state, and a simulation stays deterministic.
final class LargeStack {
    private LargeStack() {}

    /// Returns the result of the call, or throws what it throws.
    ///
    /// @param stackBytes only the part that the call uses takes memory
    static <T> T call(long stackBytes, Supplier<T> call) {
        Thread.Builder thread =
                Thread.ofPlatform().name("deep-pattern").daemon().stackSize(stackBytes);
        try {
            return CompletableFuture.supplyAsync(call, thread::start).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}

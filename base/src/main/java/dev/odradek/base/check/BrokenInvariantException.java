package dev.odradek.base.check;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Indicates a bug in this project: the code reached a state that should be impossible.
public final class BrokenInvariantException extends IllegalStateException {
    private static final ThreadLocal<@Nullable Consumer<BrokenInvariantException>> OBSERVER =
            new InheritableThreadLocal<>();

    public BrokenInvariantException(String message) {
        super(message);
        if (OBSERVER.get() instanceof Consumer<BrokenInvariantException> observer) {
            observer.accept(this);
        }
    }

    /// Passes each such exception to `observer` when the current thread, or a thread that it starts
    /// later, creates it. A node survives most of them, so a simulation would not notice them
    /// otherwise.
    ///
    /// @param observer null to stop observing on the current thread
    public static void observe(@Nullable Consumer<BrokenInvariantException> observer) {
        OBSERVER.set(observer);
    }
}

package dev.odradek.base.check;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The observer of each thread's [Moment]s. Several simulations can run in one JVM.
final class MomentObservers {
    private static final ThreadLocal<@Nullable Consumer<Moment>> OBSERVER =
            new InheritableThreadLocal<>();

    // Saves a real node the lookup. Not volatile, because an observed thread has written it itself,
    // or was started afterward.
    static boolean exist;

    private MomentObservers() {}

    static Moment.Observation add(Consumer<Moment> observer) {
        exist = true;
        OBSERVER.set(observer);
        return OBSERVER::remove;
    }

    static void report(Moment moment) {
        if (OBSERVER.get() instanceof Consumer<Moment> observer) {
            observer.accept(moment);
        }
    }
}

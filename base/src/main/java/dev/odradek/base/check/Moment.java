package dev.odradek.base.check;

import java.util.function.Consumer;

/// A named point in the code at which a fault is most likely to reveal a bug, such as the instant
/// between two writes that belong together. A simulation injects faults when a node reaches one,
/// and reports those that no seed has reached.
///
/// Each part of the product lists its moments in an enum. Outside a simulation, [#reach] only reads
/// a static field.
public interface Moment {
    /// Returns a name that no other moment has.
    String name();

    /// Marks this moment. An observer must not block or throw, so this is safe under any lock.
    default void reach() {
        if (MomentObservers.exist) {
            MomentObservers.report(this);
        }
    }

    /// Passes each moment to `observer` when the current thread, or a thread that it starts later,
    /// reaches it. Ends when the result is closed.
    static Observation observe(Consumer<Moment> observer) {
        return MomentObservers.add(observer);
    }

    /// The registration of an observer. The thread that has created it must close it.
    interface Observation extends AutoCloseable {
        @Override
        void close();
    }
}

package dev.odradek.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.function.Executable;

/// A property that a simulation checks. `toString` returns its name.
///
/// Declare one as an enum constant, or as a static field with [#of]. The build then requires a
/// planted bug that violates it, or a test that calls [#assertViolatedBy] on that constant.
public interface NamedInvariant {
    static NamedInvariant of(String name) {
        record Declared(String name) implements NamedInvariant {
            @Override
            public String toString() {
                return name;
            }
        }
        return new Declared(name);
    }

    /// Asserts that the last step of a constructed history violates this invariant and no other.
    default void assertViolatedBy(Executable step) {
        Throwable failure = assertThrows(Throwable.class, step, this + " was not violated");
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ViolationException violation && equals(violation.invariant())) {
                return;
            }
        }
        throw new AssertionError(
                "Expected a violation of " + this + ", but got " + failure, failure);
    }
}

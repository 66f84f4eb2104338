package dev.odradek.sim;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reports that a simulated run violated a named system-wide invariant.
public final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient NamedInvariant invariant;

    /// @param format a description of the observed state, for [String#format]
    public ViolationException(NamedInvariant invariant, String format, @Nullable Object... values) {
        super(invariant + ": " + String.format(Locale.ROOT, format, values));
        this.invariant = invariant;
    }

    /// Returns a violation that an assertion or an exception has revealed.
    public static ViolationException causedBy(NamedInvariant invariant, Throwable cause) {
        var violation = new ViolationException(invariant, "%s", cause.getMessage());
        violation.initCause(cause);
        return violation;
    }

    public NamedInvariant invariant() {
        return invariant;
    }

    /// @throws ViolationException if `holds` is false
    public static void check(
            boolean holds, NamedInvariant invariant, String format, @Nullable Object... values) {
        if (!holds) {
            throw new ViolationException(invariant, format, values);
        }
    }
}

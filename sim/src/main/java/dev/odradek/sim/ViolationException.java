package dev.odradek.sim;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reports that a simulated run violated a named system-wide invariant.
public final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String invariant;

    /// @param invariant the name of the invariant, identical for all its violations
    /// @param format a description of the observed state, for [String#format]
    public ViolationException(String invariant, String format, @Nullable Object... values) {
        super(invariant + ": " + String.format(Locale.ROOT, format, values));
        this.invariant = invariant;
    }

    /// Returns a violation that an assertion or an exception has revealed.
    public static ViolationException causedBy(String invariant, Throwable cause) {
        var violation = new ViolationException(invariant, "%s", cause.getMessage());
        violation.initCause(cause);
        return violation;
    }

    public String invariant() {
        return invariant;
    }

    /// @throws ViolationException if `holds` is false
    public static void check(
            boolean holds, String invariant, String format, @Nullable Object... values) {
        if (!holds) {
            throw new ViolationException(invariant, format, values);
        }
    }
}

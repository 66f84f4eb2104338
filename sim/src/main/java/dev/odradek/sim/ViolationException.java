package dev.odradek.sim;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a simulated run must never show: an invariant of the whole, by name.
public final class ViolationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String invariant;

    /// @param invariant its name, the same for every violation
    /// @param format what was seen instead, for [String#format]
    public ViolationException(String invariant, String format, @Nullable Object... values) {
        super(invariant + ": " + String.format(Locale.ROOT, format, values));
        this.invariant = invariant;
    }

    /// A violation that an assertion or an exception has revealed.
    public static ViolationException causedBy(String invariant, Throwable cause) {
        var violation = new ViolationException(invariant, "%s", cause.getMessage());
        violation.initCause(cause);
        return violation;
    }

    public String invariant() {
        return invariant;
    }

    /// @throws ViolationException when it does not hold
    public static void check(
            boolean holds, String invariant, String format, @Nullable Object... values) {
        if (!holds) {
            throw new ViolationException(invariant, format, values);
        }
    }
}

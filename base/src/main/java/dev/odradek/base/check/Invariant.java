package dev.odradek.base.check;

/// Checks of conditions that only a bug can violate. They stay enabled in production, because an
/// operation that fails with a clear error is better than a wrong response.
public final class Invariant {
    private Invariant() {}

    /// @throws BrokenInvariantException with the given message if the condition is false
    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new BrokenInvariantException(message);
        }
    }

    /// Like [#check(boolean, String)], but formats the message only if the check fails.
    public static void check(
            boolean condition,
            String message,
            @org.jspecify.annotations.Nullable Object... values) {
        if (!condition) {
            throw new BrokenInvariantException(
                    String.format(java.util.Locale.ROOT, message, values));
        }
    }
}

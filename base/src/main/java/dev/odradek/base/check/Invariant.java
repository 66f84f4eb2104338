package dev.odradek.base.check;

/// Checks of conditions that only a bug can violate. They stay enabled in production, because an
/// operation that fails with a clear error is better than a wrong response.
public final class Invariant {
    private Invariant() {}

    /// @throws BrokenInvariantException with the given message if the condition is false
    public static void check(boolean holds, String claim) {
        if (!holds) {
            throw new BrokenInvariantException(claim);
        }
    }

    /// Like [#check(boolean, String)], but formats the message only if the check fails.
    public static void check(
            boolean holds, String claim, @org.jspecify.annotations.Nullable Object... values) {
        if (!holds) {
            throw new BrokenInvariantException(String.format(java.util.Locale.ROOT, claim, values));
        }
    }
}

package dev.odradek.broker.format;

/// A violation of the rules for new schemas.
///
/// @param key identifies the flaw in other versions of the schema, where it may have moved
public record Flaw(String key, String description) {
    /// Formats may omit the flaws beyond this number.
    public static final int COUNT_MAX = 1_000;

    public Flaw(String description) {
        this(description, description);
    }
}

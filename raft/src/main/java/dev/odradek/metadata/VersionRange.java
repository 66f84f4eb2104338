package dev.odradek.metadata;

/// The levels `[min, max]` of a feature that a node supports. Both are at least 0.
public record VersionRange(short min, short max) {
    /// The range of a feature that a node does not list.
    public static final VersionRange DISABLED = new VersionRange((short) 0, (short) 0);

    public VersionRange {
        if (min < 0 || max < min) {
            throw new IllegalArgumentException("Invalid version range " + min + "-" + max);
        }
    }

    public boolean contains(int level) {
        return level >= min && level <= max;
    }

    /// Formats the range as in Kafka's messages, such as `3` or `0-3`.
    @Override
    public String toString() {
        return min == max ? Short.toString(min) : min + "-" + max;
    }
}

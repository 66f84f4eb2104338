package dev.odradek.wire;

import org.jspecify.annotations.Nullable;

/// The latest complete copy of the group offsets of a mirror, as a [MirrorNote].
///
/// @param timeMs the target has every offset that the source had at this time
/// @param groups the copier's selection of groups, for display; empty if it copies all
public record OffsetsCopy(long timeMs, String groups) {
    /// Parses the result of [#toString]. Returns null if the text is invalid.
    public static @Nullable OffsetsCopy parse(String text) {
        String[] fields = text.split(":", 2);
        try {
            return fields.length < 2 ? null : new OffsetsCopy(Long.parseLong(fields[0]), fields[1]);
        } catch (NumberFormatException _) {
            return null;
        }
    }

    @Override
    public String toString() {
        return timeMs + ":" + groups;
    }
}

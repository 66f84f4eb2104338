package dev.odradek.wire.record;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The timestamps that a leader accepts, in epoch ms and inclusive. The protocol has no field for a
/// leader's clock, so the range travels in the message of an INVALID_TIMESTAMP error.
///
/// Source: the message of Kafka 4.4.0 LogValidator.
public record TimestampRange(long fromMs, long toMs) {
    private static final Pattern HINT = Pattern.compile("within \\[(-?\\d+), (-?\\d+)]");

    /// Treats negative bounds as absent: they result from a limit of `Long.MAX_VALUE`.
    public TimestampRange {
        fromMs = Math.max(0, fromMs);
        toMs = toMs < 0 ? Long.MAX_VALUE : toMs;
    }

    static TimestampRange accepted(ValidationRules rules, long nowMs) {
        return new TimestampRange(
                nowMs - rules.timestampBeforeMaxMs(), nowMs + rules.timestampAfterMaxMs());
    }

    /// Returns the range in an error message of Kafka or Odradek, or null if it has none.
    public static @Nullable TimestampRange find(@Nullable String message) {
        Matcher hint = HINT.matcher(message == null ? "" : message);
        if (!hint.find()) {
            return null;
        }
        try {
            var range =
                    new TimestampRange(
                            Long.parseLong(hint.group(1)), Long.parseLong(hint.group(2)));
            return range.fromMs <= range.toMs ? range : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /// Returns the nearest timestamp that is `marginMs` inside the range, or the middle of a
    /// narrower range.
    public long nearest(long timestampMs, long marginMs) {
        long insetMs = Math.min(marginMs, (toMs - fromMs) / 2);
        return Math.clamp(timestampMs, fromMs + insetMs, toMs - insetMs);
    }

    String hint() {
        return "timestamps must be within [" + fromMs + ", " + toMs + "]";
    }
}

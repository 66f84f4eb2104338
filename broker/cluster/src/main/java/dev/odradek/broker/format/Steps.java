package dev.odradek.broker.format;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Limits work whose cost the size of its input does not bound, such as comparing schemas that
/// refer to themselves. A step takes less than a microsecond. Not thread-safe.
public final class Steps {
    public static final long STEPS_MAX = 1_000_000;

    /// Several threads may compare schemas at a time.
    private static final long KEPT_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    /// Comparing or copying this many characters takes about a step.
    private static final int CHARS_PER_STEP = 1024;

    private final String advice;
    private final Map<Object, Object> remembered = new HashMap<>();
    private long max;
    private long taken;
    private long keptBytes;

    public Steps() {
        this(STEPS_MAX);
    }

    public Steps(long max) {
        this(max, "Simplify the schema");
    }

    /// @param advice a sentence for the error at the limit, without its period
    public Steps(long max, String advice) {
        this.max = max;
        this.advice = advice;
    }

    void setLimit(long steps) {
        max = steps;
    }

    public long taken() {
        return taken;
    }

    /// Keeps a result that has been paid for, unless there is no room for it.
    public void remember(Object key, Object result, long bytes) {
        if (keptBytes + bytes <= KEPT_BYTES_MAX / 2) {
            keptBytes += bytes;
            remembered.put(key, result);
        }
    }

    /// Returns the result that was [remembered][#remember], or null.
    public @Nullable Object recall(Object key) {
        return remembered.get(key);
    }

    /// Accounts for intermediate results.
    ///
    /// @param bytes negative for results that are dropped
    /// @throws DecodingException at the limit
    public void keep(long bytes) {
        requireRoom(bytes);
        keptBytes += bytes;
    }

    /// Like [#keep], for results that are dropped before any others are kept.
    public void requireRoom(long bytes) {
        if (keptBytes + bytes > KEPT_BYTES_MAX) {
            throw new DecodingException(
                    "it takes more than a 16th of this broker's heap. Simplify the schema, or raise -Xmx");
        }
    }

    /// @throws DecodingException at the limit
    public void take() {
        take(1);
    }

    /// @throws DecodingException at the limit
    public void take(long count) {
        taken += count;
        if (taken > max) {
            throw new DecodingException("it takes more than " + max + " steps. " + advice);
        }
    }

    /// Accounts for comparing or copying a text, which is free if it is short.
    public void takeForText(String text) {
        take(text.length() / CHARS_PER_STEP);
    }
}

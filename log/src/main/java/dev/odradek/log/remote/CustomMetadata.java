package dev.odradek.log.remote;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Opaque bytes that a store attaches to a segment when it is copied. Immutable.
public final class CustomMetadata {
    private final byte[] bytes;

    public CustomMetadata(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    public int sizeBytes() {
        return bytes.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CustomMetadata that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "CustomMetadata(" + bytes.length + " bytes)";
    }
}

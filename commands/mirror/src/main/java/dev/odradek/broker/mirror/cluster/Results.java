package dev.odradek.broker.mirror.cluster;

import dev.odradek.wire.ErrorCode;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The outcome of a call for many topics, partitions or groups, each of which can fail alone.
public record Results<K, V>(SortedMap<K, V> values, SortedMap<K, Failure> errors) {
    /// @param code NETWORK_EXCEPTION if there was no response
    public record Failure(ErrorCode code, String message) {
        @Override
        public String toString() {
            return message + " (" + code + ")";
        }
    }

    public Results() {
        this(new TreeMap<>(), new TreeMap<>());
    }

    /// Adds the value if `errorCode` is 0, and the error otherwise.
    public void add(K key, short errorCode, @Nullable String message, V value) {
        if (errorCode == 0) {
            values.put(key, value);
        } else {
            fail(key, ErrorCode.of(errorCode), message);
        }
    }

    public void fail(K key, ErrorCode code, @Nullable String message) {
        errors.put(
                key,
                new Failure(code, message == null || message.isEmpty() ? code.message() : message));
    }

    /// Returns the values, or throws a [MirrorException] that names the first error.
    ///
    /// @param action completes "Cannot ...", and is followed by the key
    public SortedMap<K, V> orThrow(String action) {
        if (!errors.isEmpty()) {
            Failure first = errors.firstEntry().getValue();
            throw new MirrorException(
                    "Cannot %s %s: %s".formatted(action, errors.firstKey(), first),
                    first.code.name().endsWith("AUTHORIZATION_FAILED"));
        }
        return values;
    }
}

package dev.odradek.broker.tier.store;

import org.jspecify.annotations.Nullable;

/// A failed call to remote storage. The message is one line that names the object and the cause,
/// and never contains credentials.
public final class StoreException extends Exception {
    /// The kind of failure, which determines whether a retry can succeed.
    public enum Kind {
        /// The store is unreachable, slow or throttling. A later call may succeed.
        UNAVAILABLE,
        /// The credentials, the bucket or another setting is wrong. Calls fail until an operator
        /// corrects it.
        MISCONFIGURED,
        /// The object does not exist.
        NOT_FOUND,
        /// The object is truncated, fails a checksum or cannot be decoded.
        DAMAGED
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        this(kind, message, null);
    }

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}

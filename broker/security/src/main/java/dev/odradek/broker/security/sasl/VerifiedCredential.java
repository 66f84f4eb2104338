package dev.odradek.broker.security.sasl;

import dev.odradek.base.time.Clock;
import dev.odradek.wire.Principal;
import java.util.function.BooleanSupplier;

/// A successful authentication outside the Kafka protocol. It stays valid until the credential
/// expires, changes or is deleted, or until `connections.max.reauth.ms` has passed.
///
/// Thread-safe.
public final class VerifiedCredential implements LoginResult {
    /// Minimum time between two calls to a mechanism, which may query another server.
    static final long RECHECK_MS = 1_000;

    private final Principal principal;
    private final long lifetimeMs;
    private final BooleanSupplier isUnchanged;
    private final BooleanSupplier isStillAccepted;
    private final Clock clock;
    private final long verifiedMs;
    private volatile boolean isRevoked;

    /// Guarded by this object's monitor.
    private long recheckedMs;

    /// Creates the result of an authentication that has just succeeded.
    ///
    /// @param lifetimeMs how long the authentication stays valid; [Long#MAX_VALUE] for no limit
    /// @param isUnchanged checks that the stored credential has not changed; must not block
    /// @param isStillAccepted checks that the mechanism still accepts the credential; may block
    VerifiedCredential(
            Principal principal,
            long lifetimeMs,
            BooleanSupplier isUnchanged,
            BooleanSupplier isStillAccepted,
            Clock clock) {
        this.principal = principal;
        this.lifetimeMs = lifetimeMs;
        this.isUnchanged = isUnchanged;
        this.isStillAccepted = isStillAccepted;
        this.clock = clock;
        this.verifiedMs = clock.monotonicMs();
        this.recheckedMs = verifiedMs;
    }

    public Principal principal() {
        return principal;
    }

    /// Whether the authentication is known to be invalid. Does not block.
    public boolean isInvalid() {
        return isRevoked
                || clock.monotonicMs() - verifiedMs > lifetimeMs
                || !isUnchanged.getAsBoolean();
    }

    /// Whether the authentication is still valid. May block in a plug-in; concurrent callers wait
    /// for the result.
    public synchronized boolean revalidate() {
        if (!isInvalid() && clock.monotonicMs() - recheckedMs >= RECHECK_MS) {
            isRevoked = !isStillAccepted.getAsBoolean();
            recheckedMs = clock.monotonicMs();
        }
        return !isInvalid();
    }
}

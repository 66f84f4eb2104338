package dev.odradek.broker.console;

import dev.odradek.broker.access.Identity;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.ErrorCode;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Limits the number of credentials that are verified at a time, so that workers remain for users
/// who are logged in. Unauthenticated clients can trigger a verification, which takes milliseconds
/// of CPU time or blocks in a plug-in.
///
/// Thread-safe.
final class LoginLimit {
    private static final int LOGINS_MAX = 2;

    private final Semaphore logins = new Semaphore(LOGINS_MAX);

    /// @param waitMs how long to wait for another verification to finish
    /// @throws ConsoleException if the limit is still reached after that time
    @Nullable Identity verify(long waitMs, Supplier<@Nullable Identity> verification) {
        if (!acquire(waitMs)) {
            throw ConsoleException.with(
                    ConsoleException.TOO_MANY_REQUESTS,
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "Too many logins are in progress; try again");
        }
        try {
            return verification.get();
        } finally {
            logins.release();
        }
    }

    private boolean acquire(long waitMs) {
        try {
            return logins.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

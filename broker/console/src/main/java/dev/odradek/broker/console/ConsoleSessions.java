package dev.odradek.broker.console;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.cluster.ConsoleUser;
import java.net.InetAddress;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The login sessions of the console. A session ends on logout, when its credential becomes
/// invalid, or when it expires. If there are too many sessions, the least recently used one is
/// evicted.
///
/// Thread-safe: all state is guarded by this object's monitor.
final class ConsoleSessions {
    static final int SESSIONS_MAX = 1_000;
    static final long LIFETIME_MS = TimeUnit.HOURS.toMillis(12);
    static final long IDLE_MS = TimeUnit.MINUTES.toMillis(30);

    private static final int TOKEN_BYTES = 32;

    private final Clock clock;
    private final RandomGenerator random;

    /// Sessions by token, least recently used first.
    private final Map<String, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Session {
        private final ConsoleUser user;
        private final long startNanos;
        private long usedNanos;

        private Session(ConsoleUser user, long nowNanos) {
            this.user = user;
            this.startNanos = nowNanos;
            this.usedNanos = nowNanos;
        }

        private boolean isExpired(long nowNanos) {
            return nowNanos - startNanos > TimeUnit.MILLISECONDS.toNanos(LIFETIME_MS)
                    || nowNanos - usedNanos > TimeUnit.MILLISECONDS.toNanos(IDLE_MS)
                    || user.isLoggedOut();
        }
    }

    /// @param random a cryptographically strong generator
    ConsoleSessions(Clock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /// Starts a session.
    ///
    /// @return the secret session token
    synchronized String begin(ConsoleUser user) {
        byte[] secret = new byte[TOKEN_BYTES];
        random.nextBytes(secret);
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        add(token, user);
        return token;
    }

    /// Returns the user of the session with this key, or starts a session for `user` if none
    /// exists. Used for clients that authenticate with every request.
    synchronized ConsoleUser findOrBegin(String key, ConsoleUser user) {
        ConsoleUser known = find(key, user.connection().clientAddress());
        if (known != null) {
            return known;
        }
        add(key, user);
        return user;
    }

    private void add(String token, ConsoleUser user) {
        long nowNanos = clock.nanoTime();
        Iterator<Session> byUse = sessions.values().iterator();
        while (byUse.hasNext()) {
            Session eldest = byUse.next();
            if (sessions.size() < SESSIONS_MAX && !eldest.isExpired(nowNanos)) {
                break;
            }
            byUse.remove();
            eldest.user.endSession();
        }
        sessions.put(token, new Session(user, nowNanos));
    }

    /// Returns the user of a session, or null if the session is unknown, has expired or belongs to
    /// another client address.
    synchronized @Nullable ConsoleUser find(String token, InetAddress client) {
        Session session = sessions.get(token);
        if (session == null) {
            return null;
        }
        long nowNanos = clock.nanoTime();
        if (session.isExpired(nowNanos)) {
            end(token);
            return null;
        }
        if (!session.user.connection().clientAddress().equals(client)) {
            return null;
        }
        session.usedNanos = nowNanos;
        return session.user;
    }

    /// Ends a session if it exists.
    synchronized void end(String token) {
        Session session = sessions.remove(token);
        if (session != null) {
            session.user.endSession();
        }
    }
}

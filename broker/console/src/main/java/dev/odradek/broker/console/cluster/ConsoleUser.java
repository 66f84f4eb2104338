package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.access.Identity;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.ChannelNames;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A user of the console. To request handlers and authorizers, the user appears as a client of the
/// listener whose credentials were used.
///
/// Thread-safe.
public final class ConsoleUser {
    /// The client ID of console requests, in logs and for quotas.
    static final String CLIENT_ID = ChannelNames.LOCAL_CONSOLE_CLIENT_ID;

    private final ConnectionState connection;
    private final @Nullable Identity identity;
    private final Clock clock;
    private volatile long throttledUntilNanos;

    /// The user's most recent group listing, which records when it was taken.
    // These grow with the cluster, and a node keeps up to a thousand sessions.
    private volatile SoftReference<@Nullable GroupListing> groups = new SoftReference<>(null);

    /// The cached topics that the user may describe.
    private volatile SoftReference<Topics.@Nullable Visible> topics = new SoftReference<>(null);

    /// Creates a user who sent neither a password nor a token.
    public ConsoleUser(ConnectionState connection, Clock clock) {
        this(connection, null, clock);
    }

    public ConsoleUser(Identity identity, Clock clock) {
        this(identity.connection(), identity, clock);
    }

    private ConsoleUser(ConnectionState connection, @Nullable Identity identity, Clock clock) {
        connection.markAsConsole();
        this.connection = connection;
        this.identity = identity;
        this.clock = clock;
        this.throttledUntilNanos = clock.nanoTime();
    }

    public ConnectionState connection() {
        return connection;
    }

    /// Null unless the user sent a password or a token.
    public @Nullable Identity identity() {
        return identity;
    }

    /// Whether the login is known to have expired or to be revoked. Does not block.
    public boolean isLoggedOut() {
        return !connection.isOpen() || (identity != null && identity.credential().isInvalid());
    }

    /// The principal, such as `User:alice`; null for an anonymous user.
    public @Nullable String name() {
        return connection.isSaslAuthenticated() ? connection.principal().toString() : null;
    }

    RequestContext context(int apiVersion) {
        return new RequestContext((short) apiVersion, 0, CLIENT_ID, clock.nanoTime(), connection);
    }

    /// Throttles the user for `timeMs` after a quota violation.
    void throttle(int timeMs) {
        throttledUntilNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeMs);
    }

    /// Returns the remaining throttle time in ms, or 0.
    public long throttledMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(throttledUntilNanos - clock.nanoTime()));
    }

    @Nullable GroupListing groups() {
        return groups.get();
    }

    void groups(@Nullable GroupListing listed) {
        groups = new SoftReference<>(listed);
    }

    Topics.@Nullable Visible topics() {
        return topics.get();
    }

    void topics(Topics.Visible visible) {
        topics = new SoftReference<>(visible);
    }

    /// Closes the user's connection when the session ends.
    public void endSession() {
        connection.loop().tryExecute(connection::closed);
    }
}

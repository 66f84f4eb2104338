package dev.odradek.broker.net.http;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Limits the number of connections on the HTTP port. A new connection is never rejected, because
/// it may be a health check; at the limit, an older connection is closed instead.
///
/// Not thread-safe: used only on the event loop that serves all HTTP connections.
final class HttpConnections {
    static final int MAX_CONNECTIONS = 256;
    static final int MAX_API_CONNECTIONS = 8192;

    /// At the limit, a busy connection is closed instead of a waiting one unless more than this
    /// many are waiting. This gives a new connection time to send its request.
    private static final int WAITING_KEPT = 32;

    /// Connections that are idle or still sending a request; the longest waiting comes first.
    private final SequencedSet<Channel> waiting = new LinkedHashSet<>();

    /// Connections whose response is being prepared or sent; the oldest request comes first.
    private final SequencedSet<Channel> busy = new LinkedHashSet<>();

    private final int limit;
    private final AtomicLong unsentBytes = new AtomicLong();

    HttpConnections(int limit) {
        this.limit = limit;
    }

    void add(Channel channel) {
        if (waiting.size() + busy.size() >= limit) {
            var _ = (waiting.size() > WAITING_KEPT ? waiting : busy).removeFirst().close();
        }
        waiting.add(channel);
        channel.closeFuture()
                .addListener(_ -> {
                    waiting.remove(channel);
                    busy.remove(channel);
                });
    }

    /// Returns the size of the large responses that are being sent. Any thread may change it.
    AtomicLong unsentBytes() {
        return unsentBytes;
    }

    void closeAll() {
        // Closing a connection removes it from its set.
        for (Channel channel : Stream.concat(waiting.stream(), busy.stream()).toList()) {
            var _ = channel.close();
        }
    }

    /// Records that the connection has sent a complete request.
    void markBusy(Channel channel) {
        if (waiting.remove(channel)) {
            busy.add(channel);
        }
    }

    /// Records that the response has been sent.
    void markWaiting(Channel channel) {
        if (busy.remove(channel)) {
            waiting.add(channel);
        }
    }
}

package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.wire.ApiKey;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A connection that carries one [CopyCall] to one broker, one request at a time.
final class CopyConnection {
    static final int FETCH_BYTES_MAX = 3 << 20;

    /// The minimum time between two polls of a broker for new records, so that one active partition
    /// does not cause a new poll for each record.
    private static final long POLL_INTERVAL_MS = 50;

    /// The minimum time between two fetches that a broker withholds again without waiting.
    private static final long WITHHELD_INTERVAL_MS = 500;

    private static final long IDLE_MS = 60_000;
    private static final long IN_FLIGHT = Long.MAX_VALUE;

    /// @param isRepeated whether the fetches repeat withheld ones. They have a connection of their
    ///   own, so that their long wait delays no other partition
    record Destination(CopyCall call, PeerAddress broker, int fetchVersionMax, boolean isRepeated) {
        static Destination of(CopyCall call, PartitionCopy copy) {
            LeaderRoute route = copy.route(call);
            FetchMode mode = copy.fetchMode();
            return call.isFetch()
                    ? new Destination(
                            call,
                            route.broker(),
                            mode.versionMax(call, route),
                            mode.isRepeated(call))
                    : new Destination(call, route.broker(), Short.MAX_VALUE, false);
        }
    }

    final Destination destination;
    final PeerChannel channel;
    final @Nullable PollSession session;

    /// The partitions that wait for the next request.
    final Set<PartitionCopy> queued = new LinkedHashSet<>();

    private long readyAtMs = Long.MIN_VALUE;
    private int fetchBytesMax = FETCH_BYTES_MAX;

    CopyConnection(RemoteCluster cluster, Destination destination) {
        this.destination = destination;
        this.session = destination.call == CopyCall.POLL ? new PollSession() : null;
        this.channel =
                cluster.open(
                        destination.broker,
                        api ->
                                api.key() == ApiKey.FETCH
                                        ? (short)
                                                Math.min(
                                                        api.highestVersion(),
                                                        destination.fetchVersionMax)
                                        : api.highestVersion());
    }

    boolean isReady(long nowMs) {
        return nowMs >= readyAtMs;
    }

    boolean hasWork() {
        return readyAtMs == IN_FLIGHT || !queued.isEmpty();
    }

    int fetchBytesMax() {
        return fetchBytesMax;
    }

    void onSent() {
        readyAtMs = IN_FLIGHT;
    }

    void onDone(long sentMs, long nowMs, int throttleMs, long recordBytes) {
        long intervalMs = 0;
        if (destination.call == CopyCall.POLL) {
            intervalMs = POLL_INTERVAL_MS;
        } else if (destination.isRepeated && recordBytes == 0) {
            intervalMs = WITHHELD_INTERVAL_MS;
        }
        readyAtMs = Math.max(sentMs + intervalMs, nowMs + throttleMs);
        // Halve the fetch size if a quota has caused an empty response, and otherwise increase it
        // slowly. Old Kafka releases never serve a fetch that exceeds the quota of a whole window.
        boolean exceedsQuota = throttleMs > 0 && recordBytes == 0;
        fetchBytesMax =
                Math.clamp(
                        exceedsQuota ? fetchBytesMax / 2 : fetchBytesMax * 9L / 8,
                        1 << 10,
                        FETCH_BYTES_MAX);
    }

    /// Returns whether the connection was closed.
    boolean closeIfIdle(long nowMs) {
        boolean isIdle = !hasWork() && readyAtMs < nowMs - IDLE_MS;
        if (isIdle) {
            channel.close();
        }
        return isIdle;
    }
}

package dev.odradek.broker.mirror.compare;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The connections for the fetches from one broker. A broker serves one request of a connection at
/// a time, so the fetches are spread over several.
final class FetchConnections implements AutoCloseable {
    /// Version 10 of Fetch supports every compression type, and is the last one that a leader must
    /// serve itself instead of redirecting the client to a follower (KIP-392).
    private static final VersionCap FROM_LEADER =
            api -> api.key() == ApiKey.FETCH ? 10 : api.highestVersion();

    private static final int CONNECTIONS_MAX = 8;

    /// The fetches in flight on each connection before another is opened.
    private static final int PIPELINED = 4;

    private static final class Connection {
        final PeerChannel channel;
        int inFlight;

        Connection(PeerChannel channel) {
            this.channel = channel;
        }
    }

    private final RemoteCluster cluster;
    private final PeerAddress broker;
    private final List<Connection> connections = new ArrayList<>();

    FetchConnections(RemoteCluster cluster, PeerAddress broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    /// @param reader called while the records of the response are valid
    <T> CompletableFuture<T> send(
            FetchRequest request,
            Function<PeerOutcome<FetchResponse>, CompletableFuture<T>> reader) {
        Connection connection = leastBusy();
        connection.inFlight++;
        var arrived = new CompletableFuture<PeerOutcome<FetchResponse>>();
        CompletableFuture<T> result = arrived.thenCompose(reader);
        connection.channel.send(
                Apis.FETCH,
                _ -> request,
                RemoteCluster.TIMEOUT_MS + connection.inFlight * request.maxWaitMs(),
                outcome -> {
                    connection.inFlight--;
                    arrived.complete(outcome);
                });
        return result;
    }

    private Connection leastBusy() {
        if (connections.size() < CONNECTIONS_MAX
                && connections.stream().allMatch(each -> each.inFlight >= PIPELINED)) {
            connections.add(new Connection(cluster.open(broker, FROM_LEADER)));
        }
        return connections.stream()
                .min(Comparator.comparingInt(each -> each.inFlight))
                .orElseThrow();
    }

    @Override
    public void close() {
        connections.forEach(each -> each.channel.close());
    }
}

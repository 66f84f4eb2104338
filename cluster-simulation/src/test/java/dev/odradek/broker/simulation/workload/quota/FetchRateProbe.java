package dev.odradek.broker.simulation.workload.quota;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuotaSettings;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchResponse;
import java.util.List;
import java.util.SplittableRandom;

/// Many consumers that share a quota. Each connects to the same broker, fetches once and exits.
public final class FetchRateProbe {
    /// Together, they get at most their quota, two windows of it and one response.
    public static final NamedInvariant FETCH_QUOTA_HOLDS = NamedInvariant.of("FetchQuotaHolds");

    static final String CLIENT_ID = "short-lived-0";
    static final int BYTES_PER_SECOND = 100;
    static final int CONSUMERS = 12;

    private static final int FETCH_BYTES = 1_000;
    private static final int WAIT_MS_MAX = 500;

    private final ClusterClient client;
    private final Clock clock;
    private final SplittableRandom random;
    private final long startMs;
    // The burst and the tolerated debt, each of one quota window.
    private final long aheadMs;
    private long receivedBytes;
    private int largestBytes;

    FetchRateProbe(ClusterClient client, SplittableRandom random, BrokerConfig config) {
        this.aheadMs = 2_000L * config.get(QuotaSettings.QUOTA_WINDOW_SIZE_SECONDS);
        this.client = client;
        this.clock = client.machine().clock();
        this.random = random;
        this.startMs = clock.monotonicMs();
    }

    /// @param connections to a broker that knows the quota. All must be open already, so that only
    ///   one process responds, because a restart resets the usage
    void fetch(List<RawConnection> connections) {
        for (RawConnection connection : connections) {
            var requests =
                    new GreedyRequests(
                            client,
                            connection,
                            response -> {
                                connection.close();
                                check((FetchResponse) response);
                            });
            requests.fetch(FETCH_BYTES, random.nextBoolean() ? 0 : random.nextInt(WAIT_MS_MAX));
        }
    }

    private void check(FetchResponse response) {
        for (var topic : response.responses()) {
            RecordBytes records = topic.partitions().getFirst().records();
            int sizeBytes = records == null ? 0 : records.sizeBytes();
            receivedBytes += sizeBytes;
            largestBytes = Math.max(largestBytes, sizeBytes);
        }
        long elapsedMs = clock.monotonicMs() - startMs + 1;
        ViolationException.check(
                receivedBytes - largestBytes <= BYTES_PER_SECOND * (elapsedMs + aheadMs) / 1_000,
                FETCH_QUOTA_HOLDS,
                "%d bytes were fetched in %d ms, with a quota of %d bytes/s",
                receivedBytes,
                elapsedMs,
                BYTES_PER_SECOND);
    }
}

package dev.odradek.broker.simulation.workload.quota;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuotaSettings;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;

/// Produces one request at a time, as fast as the broker responds, under a quota of at most
/// [#BYTES_PER_SECOND].
public final class ProduceRateProbe {
    /// A client gets no more than its quota and one burst, however often quotas change.
    public static final NamedInvariant PRODUCE_QUOTA_HOLDS = NamedInvariant.of("ProduceQuotaHolds");

    static final String CLIENT_ID = "steady-0";
    static final int BYTES_PER_SECOND = 2_000;

    private static final int REQUEST_BYTES = 500;

    private final Clock clock;
    private final RawConnection connection;
    private final GreedyRequests requests;
    private final long startMs;
    private final long burstMs;
    // The size of the requests before the one in flight. A request is charged after it has run.
    private long paidBytes;

    /// @param connection to a broker that knows the quota
    ProduceRateProbe(ClusterClient client, RawConnection connection, BrokerConfig config) {
        this.burstMs = 1_000L * config.get(QuotaSettings.QUOTA_WINDOW_SIZE_SECONDS);
        this.clock = client.machine().clock();
        this.connection = connection;
        this.requests = new GreedyRequests(client, connection, _ -> send());
        this.startMs = clock.monotonicMs();
    }

    /// Continues until the connection closes.
    void send() {
        long elapsedMs = clock.monotonicMs() - startMs + 1;
        ViolationException.check(
                paidBytes <= BYTES_PER_SECOND * (elapsedMs + burstMs) / 1_000,
                PRODUCE_QUOTA_HOLDS,
                "%d bytes were accepted in %d ms, with a quota of %d bytes/s",
                paidBytes,
                elapsedMs,
                BYTES_PER_SECOND);
        paidBytes = connection.sentBytes();
        requests.produceInVain(REQUEST_BYTES);
    }
}

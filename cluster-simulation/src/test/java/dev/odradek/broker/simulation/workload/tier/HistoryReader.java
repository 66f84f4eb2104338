package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.remote.TierCoverage;
import java.util.List;
import java.util.SplittableRandom;

/// A client that keeps returning to old records, with a [CatchUpRead] or a [TimeSearch] on a random
/// broker.
final class HistoryReader {
    private static final long GAP_MS_MAX = 1_200;
    private static final int ATTEMPTS = 4;

    private final ClusterClient client;
    private final TierLedger ledger;
    private final EventCounts events;
    private final SplittableRandom random;
    private boolean isStopped;

    HistoryReader(
            ClusterClient client, TierLedger ledger, EventCounts events, SplittableRandom random) {
        this.client = client;
        this.ledger = ledger;
        this.events = events;
        this.random = random;
    }

    void begin() {
        client.loop().schedule(random.nextLong(GAP_MS_MAX), this::readNext);
    }

    void end() {
        isStopped = true;
    }

    private void readNext() {
        if (!isStopped) {
            read();
        }
    }

    /// Starts a read or a search, and schedules the next one when it ends.
    void read() {
        List<Replica> replicas = ledger.replicas();
        replicas.removeIf(each -> each.log().highWatermark() <= each.log().logStartOffset());
        if (replicas.isEmpty()) {
            begin();
            return;
        }
        Replica first = replicas.get(random.nextInt(replicas.size()));
        if (first.local().isLeader() && random.nextBoolean()) {
            search(first);
            return;
        }
        var read = new CatchUpRead(client, first.node(), ATTEMPTS, events, random);
        for (Replica each : replicas) {
            if (each.equals(first) || (each.node().equals(first.node()) && random.nextBoolean())) {
                long start = each.log().logStartOffset();
                read.add(
                        each,
                        random.nextBoolean()
                                ? start
                                : random.nextLong(start, each.log().localStartOffset() + 1));
            }
        }
        read.run(this::begin);
    }

    /// Requests the records that the catalog does not list, by offset and by time.
    void probe(Replica leader, TierCoverage.Gap gap) {
        var read = new CatchUpRead(client, leader.node(), ATTEMPTS, events, random);
        read.add(leader, gap.firstOffset());
        read.run(() -> {});
        new TimeSearch(leader, OffsetForTime.MAX_TIMESTAMP, events).run(client, () -> {});
        leader.partition()
                .committed
                .between(gap.lastOffset(), gap.lastOffset() + 1)
                .forEach(batch ->
                        new TimeSearch(leader, batch.timestampMs, events).run(client, () -> {}));
    }

    private void search(Replica leader) {
        List<CommittedLog.Batch> batches =
                List.copyOf(leader.partition().committed.between(0, Long.MAX_VALUE));
        long timestampMs =
                batches.isEmpty() || random.nextInt(4) == 0
                        ? OffsetForTime.MAX_TIMESTAMP
                        : batches.get(random.nextInt(batches.size())).timestampMs
                                + random.nextInt(2);
        new TimeSearch(leader, timestampMs, events).run(client, this::begin);
    }
}

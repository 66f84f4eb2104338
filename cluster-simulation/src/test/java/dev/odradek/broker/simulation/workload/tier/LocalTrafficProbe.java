package dev.odradek.broker.simulation.workload.tier;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.workload.slow.LatencyProbe;
import dev.odradek.broker.simulation.workload.slow.PartitionHealth;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import java.util.SplittableRandom;

/// Produces a record and fetches it at once, in the same request as the oldest record of another
/// partition. Neither may wait for the object store.
final class LocalTrafficProbe extends LatencyProbe {
    private static final int FETCH_BYTES = 4_096;
    private static final int WAIT_MS = 1_000;

    private final int producer;
    private final TierLedger ledger;
    private long produced;
    // The offset of the record to fetch next, or -1 to produce one.
    private long offset = -1;

    /// @param producer the number that makes the probe's values unique
    LocalTrafficProbe(
            PartitionHealth target,
            int producer,
            ClusterClient client,
            TierLedger ledger,
            SplittableRandom random) {
        super(target, client, random);
        this.producer = producer;
        this.ledger = ledger;
    }

    @Override
    public long gapMs() {
        // A later fetch could find the record in the remote tier.
        return offset >= 0 ? 0 : 3 * super.gapMs();
    }

    @Override
    public void sendRequest() {
        if (offset < 0) {
            produce();
        } else {
            fetch();
        }
    }

    private void produce() {
        var batch =
                new ClientBatch(null, -1, (short) -1, -1, History.value(producer, produced++), 1);
        send(
                "Produce",
                Apis.PRODUCE,
                batch.request(target.partition(), target.topicId(), client.timestampMs()),
                true,
                response -> {
                    var result = response.responses().getFirst().partitionResponses().getFirst();
                    offset = result.baseOffset();
                    return result.errorCode();
                });
    }

    private void fetch() {
        var id = new RemotePartitionId(target.topicId(), target.partition());
        var request = new FetchRequest().maxWaitMs(WAIT_MS).minBytes(1).maxBytes(FETCH_BYTES);
        ledger.replicas().stream()
                .filter(each ->
                        each.node().id == target.leader() && !each.partition().id.equals(id))
                .findFirst()
                .ifPresent(other ->
                        request.topics()
                                .add(
                                        CatchUpRead.topic(
                                                other.partition().id,
                                                other.log().logStartOffset(),
                                                FETCH_BYTES / 2)));
        request.topics().add(CatchUpRead.topic(id, offset, FETCH_BYTES / 2));
        offset = -1;
        send(
                "Fetch",
                Apis.FETCH,
                request,
                true,
                response -> requireNonNull(CatchUpRead.find(response, id)).errorCode());
    }
}

package dev.odradek.broker.fetch;

import static dev.odradek.broker.fetch.FetchHarness.FOLLOWER;
import static dev.odradek.broker.fetch.FetchHarness.REPLICAS;
import static dev.odradek.broker.fetch.FetchHarness.forgetting;
import static dev.odradek.broker.fetch.FetchHarness.pipelined;
import static dev.odradek.broker.fetch.FetchHarness.request;
import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.registration;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Interrupts a fetch that has already read the records of partition 0. The [FetchHarness] checks
/// that their file is released.
class InterruptedFetchTest {
    @AutoClose private final FetchHarness node = new FetchHarness();
    private final Partition first = node.add(100);
    private final List<Runnable> pendingDecisions = new ArrayList<>();

    @Test
    void connectionClosesWhileTheReadWaitsForAWorker() {
        fetchColdPartition();

        node.cancel();
        node.runWorkers();

        assertThat(node.responses).containsExactly(new FetchResponse());
    }

    @Test
    void connectionClosesWhileTheWorkerReads() {
        fetchColdPartition();
        onNextLookup(node::cancel);

        node.runWorkers();

        assertThat(node.responses).containsExactly(new FetchResponse());
    }

    @Test
    void eventLoopShutsDownWhileTheReadWaitsForAWorker() {
        fetchColdPartition();

        node.loop.close();
        node.runWorkers();

        assertThat(node.responses).isEmpty();
    }

    @Test
    void internalErrorOnTheWorkerEndsTheFetchWithAnEmptyResponse() {
        fetchColdPartition();
        onNextLookup(() -> {
            throw new IllegalStateException("planted");
        });

        assertThatThrownBy(node::runWorkers).hasMessage("planted");
        node.tasks.runDue();

        assertThat(node.responses).containsExactly(new FetchResponse());
    }

    @Test
    void eventLoopReadsTheRestIfTheWorkersHaveShutDown() {
        node.coldReads.close();

        fetchColdPartition();

        assertThat(node.partitionsWithRecords()).containsExactly(0, 1);
    }

    @Test
    void fetchContinuesOnceTheAuthorizerHasDecided() {
        fetchUndecidedPartition();

        decide();

        assertThat(node.partitionsWithRecords()).containsExactly(0, 1);
    }

    @Test
    void connectionClosesWhileTheAuthorizerDecides() {
        fetchUndecidedPartition();

        node.cancel();
        decide();

        assertThat(node.responses).containsExactly(new FetchResponse());
    }

    @Test
    void eventLoopShutsDownWhileTheAuthorizerDecides() {
        fetchUndecidedPartition();

        node.loop.close();
        decide();

        assertThat(node.responses).isEmpty();
    }

    @Test
    void fetchReadsAgainOnceACustomSelectorHasDecided() {
        first.apply(registration(FOLLOWER, 1, REPLICAS, REPLICAS));
        node.add(100);
        var connection =
                new ConnectionState(
                        "id",
                        "CLIENTS",
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        node.loop);
        try (var selector =
                new CustomReplicaSelector(
                        (_, _, _, _, _, _) -> BROKER,
                        BROKER,
                        () -> ClusterImage.EMPTY,
                        node.tasks,
                        () -> 1)) {
            // Version 11 is the first that can name a preferred read replica.
            node.selection =
                    requireNonNull(
                            selector.begin(
                                    new RequestContext((short) 11, 1, "app", 0, connection), ""));

            node.fetch(request(0, 1));
        }

        assertThat(node.partitionsWithRecords()).containsExactly(0, 1);
    }

    @Test
    void recordsAreReadAgainIfTheLeaderEpochChangesDuringTheRead() {
        var reads = new AtomicInteger();
        node.selector =
                (partition, _, _) -> {
                    reads.incrementAndGet();
                    partition.apply(registration(BROKER, 1, REPLICAS, List.of(BROKER)));
                    return ReplicaSelector.NONE;
                };

        node.fetch(request(0).rackId("rack"));

        assertThat(reads).hasValue(2);
        assertThat(node.partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void laterRequestOfTheSessionSupersedesTheFetch() {
        int session = node.openSession(request(0));
        node.fetch(request().sessionId(session).sessionEpoch(1).minBytes(10_000));

        node.fetch(request().sessionId(session).sessionEpoch(2));

        assertThat(node.responses)
                .extracting(response -> ErrorCode.of(response.errorCode()))
                .containsExactlyInAnyOrder(ErrorCode.INVALID_FETCH_SESSION_EPOCH, ErrorCode.NONE);
    }

    @Test
    void pipelinedFollowerForgetsThePartitionDuringTheRead() {
        Partition second = node.add();
        int session = node.openSession(pipelined(request(0, 1)));
        node.append(first, 100);
        node.append(second, 100);
        node.disk.evictAll(second.log().directory());
        node.fetch(pipelined(request()).sessionId(session).sessionEpoch(1));

        node.fetch(forgetting(pipelined(request()), 0).sessionId(session).sessionEpoch(2));
        node.runWorkers();

        assertThat(node.partitionsWithRecords()).containsExactly(1);
    }

    private void fetchColdPartition() {
        node.addCold(100);
        node.fetch(request(0, 1));
    }

    private void onNextLookup(Runnable event) {
        PartitionLookup hosted = node.lookup;
        node.lookup =
                (topicId, topic, index, byTopicId) -> {
                    node.lookup = hosted;
                    event.run();
                    return hosted.find(topicId, topic, index, byTopicId);
                };
    }

    private void fetchUndecidedPartition() {
        node.add(100);
        node.authorization =
                new FetchAuthorization() {
                    @Override
                    public ErrorCode authorizationError(FetchKey partition, boolean isFollower) {
                        if (partition.partition() == 1 && pendingDecisions.isEmpty()) {
                            throw FetchAuthorization.AuthorizationPendingException.INSTANCE;
                        }
                        return ErrorCode.NONE;
                    }

                    @Override
                    public void authorizeAsync(
                            List<FetchKey> partitions, boolean isFollower, Runnable onComplete) {
                        pendingDecisions.add(onComplete);
                    }

                    @Override
                    public long changeCount() {
                        return 0;
                    }
                };
        node.fetch(request(0, 1));
        assertThat(node.responses).isEmpty();
    }

    private void decide() {
        pendingDecisions.getFirst().run();
        node.tasks.runDue();
    }
}

package dev.odradek.broker.simulation.workload.partition;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReadBound;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Fetches with a minimum size at the end of a broker's replicas, whether they lead or follow, and
/// reads their logs to see whether a waiting fetch has that minimum.
///
/// It runs in the broker's process, on the same queue as its fetches, so that a pause or a slow
/// disk delays the check as much as the response.
public final class WaitingConsumer {
    /// A fetch does not wait once its partitions have its minimum size.
    public static final NamedInvariant NO_FETCH_OVERSLEEPS = NamedInvariant.of("NoFetchOversleeps");

    private static final short VERSION = 12;
    private static final int BYTES_MAX = 1 << 20;
    private static final int MINIMUM_MAX = 1_000;
    private static final int WAIT_MS = 2_000;
    private static final long CHECK_MS = 25;

    private final SimCluster cluster;
    private final ClusterNode node;
    private final ReadBound bound;
    private final SplittableRandom random;
    private final TaskQueue queue;
    private final FetchService fetches;

    // The latest fetch. The index of a partition in its request refers to `replicas`.
    private List<Partition> replicas = List.of();
    private FetchRequest request = new FetchRequest();
    // Null unless that fetch is waiting.
    private @Nullable Runnable cancel;
    private boolean hadMinimum;

    private WaitingConsumer(SimCluster cluster, ClusterNode node, ReadBound bound) {
        this.cluster = cluster;
        this.node = node;
        this.bound = bound;
        this.random = cluster.newRandom();
        this.queue = node.machine.process().queue("waiting-consumer", Integer.MAX_VALUE);
        Clock clock = node.machine.clock();
        // Without workers, a fetch reads from the disk on its own queue.
        var coldReads = new ColdReads(node.machine.process().pool("unused", 1), 1, clock);
        coldReads.close();
        this.fetches =
                new FetchService(
                        (_, _, index, _) -> new PartitionLookup.Found(replicas.get(index)),
                        ReplicaSelector.LEADER,
                        new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                        new FetchSessions(0, 0, random.split()),
                        coldReads,
                        clock,
                        new FetchService.Limits(BYTES_MAX, WAIT_MS, false));
    }

    /// Returns the workload of one consumer for each isolation level in every broker.
    public static Workload inEveryBroker(SimCluster cluster) {
        return new BrokerProcesses(
                        cluster,
                        node -> {
                            new WaitingConsumer(cluster, node, ReadBound.HIGH_WATERMARK)
                                    .pollLater();
                            new WaitingConsumer(cluster, node, ReadBound.LAST_STABLE).pollLater();
                        })
                ::watch;
    }

    private void pollLater() {
        // A check goes to the end of the queue, after any wake-up that was due at the previous one.
        queue.schedule(CHECK_MS, () -> queue.execute(this::poll));
    }

    private void poll() {
        if (cancel == null) {
            fetch();
        } else if (cluster.isHealed()) {
            cancel.run();
        } else {
            check();
        }
        if (cancel != null || !cluster.isHealed()) {
            pollLater();
        }
    }

    private void fetch() {
        replicas =
                node.partitions().stream()
                        .filter(each -> ClusterPlan.TOPICS.contains(each.topicPartition().topic()))
                        .toList();
        var topic = new FetchRequest.FetchTopic().topic("replicas");
        for (int index = 0; index < replicas.size(); index++) {
            topic.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(index)
                                    .fetchOffset(bound.offset(replicas.get(index).log().offsets()))
                                    .partitionMaxBytes(BYTES_MAX));
        }
        request =
                new FetchRequest()
                        .isolationLevel((byte) (bound == ReadBound.LAST_STABLE ? 1 : 0))
                        .minBytes(random.nextInt(1, MINIMUM_MAX))
                        .maxWaitMs(WAIT_MS)
                        .sessionEpoch(-1)
                        .topics(List.of(topic));
        hadMinimum = false;
        cancel =
                fetches.fetch(
                        request,
                        VERSION,
                        FetchAuthorization.ALLOW_ALL,
                        FetchAdmission.UNLIMITED,
                        null,
                        queue,
                        this::onResponse);
    }

    private void onResponse(FetchResponse response) {
        cancel = null;
        for (var topic : response.responses()) {
            for (var data : topic.partitions()) {
                if (data.records() instanceof ReleasableRecords records) {
                    records.release();
                }
            }
        }
    }

    private void check() {
        int bytes =
                request.topics().getFirst().partitions().stream()
                        .mapToInt(each ->
                                readableBytes(replicas.get(each.partition()), each.fetchOffset()))
                        .sum();
        boolean hasMinimum = bytes >= request.minBytes();
        ViolationException.check(
                !(hadMinimum && hasMinimum),
                NO_FETCH_OVERSLEEPS,
                "a fetch up to %s still waits on %s, although it can read %d bytes: %s",
                bound,
                node,
                bytes,
                request);
        hadMinimum = hasMinimum;
    }

    private int readableBytes(Partition replica, long offset) {
        try {
            if (replica.log().read(offset, BYTES_MAX, bound, true) instanceof LogSlice slice) {
                slice.release();
                return slice.sizeBytes();
            }
            return 0;
        } catch (LogFailureException _) {
            // The log is closed, damaged or on a failed disk.
            return 0;
        }
    }
}

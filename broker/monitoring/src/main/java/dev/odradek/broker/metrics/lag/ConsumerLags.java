package dev.odradek.broker.metrics.lag;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Computes the lag of committed offsets in any partition of the cluster. It has no thread before
/// the first lookup, and sends and reads only on behalf of lookups.
///
/// Thread-safe.
public final class ConsumerLags implements AutoCloseable {
    /// How long a lookup waits for leaders and disks. Lookups skip a source while it has a request
    /// in flight that is older than this.
    static final long WAIT_MS = 1_000;

    /// Applies only if the queue is overloaded or closed.
    private static final long RESULT_TIMEOUT_MS = 5_000;

    private static final int QUEUE_CAPACITY = 100;
    private static final RateLimitedLog timeouts =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(ConsumerLags.class));

    private final LagSources sources;
    private final TaskQueue owner;
    private final Clock clock;

    // The following fields belong to the queue.
    private final RecordSearches searches;
    private final ReadQueues reads;
    private final Map<LagLookup, ScheduledTask> deadlines = new LinkedHashMap<>();

    /// For each leader, the start times of the lookups whose range requests are in flight.
    private final Map<Integer, ArrayDeque<Long>> rangeRequestsMs = new HashMap<>();

    public ConsumerLags(NodeContext node, Partitions partitions) {
        this(
                new ClusterSources(node, partitions),
                node.tasks().queue("consumer-lag", QUEUE_CAPACITY),
                node.clock());
    }

    ConsumerLags(LagSources sources, TaskQueue owner, Clock clock) {
        this.sources = sources;
        this.owner = owner;
        this.clock = clock;
        this.searches = new RecordSearches(owner, clock);
        this.reads = new ReadQueues(sources, owner, clock, this::completeLookups);
    }

    /// Returns the lag of each position, in the same order. Blocks for up to about a second, so it
    /// must not be called on an event loop.
    public List<Lag> of(List<Position> positions) {
        try {
            return lookUp(positions).get(RESULT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException _) {
            timeouts.warn(
                    "Timed out after %d ms computing consumer lag, which is omitted"
                            .formatted(RESULT_TIMEOUT_MS));
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return unknown(positions);
    }

    CompletableFuture<List<Lag>> lookUp(List<Position> positions) {
        var result = new CompletableFuture<List<Lag>>();
        if (positions.isEmpty() || !owner.offer(() -> start(positions, result))) {
            result.complete(unknown(positions));
        }
        return result;
    }

    private static List<Lag> unknown(List<Position> positions) {
        return Collections.nCopies(positions.size(), Lag.UNKNOWN);
    }

    private void start(List<Position> positions, CompletableFuture<List<Lag>> result) {
        var lookup = new LagLookup(positions, result);
        searches.reserve(positions.size());
        var local = new ArrayList<PartitionRoute>();
        var byLeader = new LinkedHashMap<Integer, List<PartitionRoute>>();
        for (TopicPartition partition : lookup.partitions()) {
            PartitionRoute route = sources.route(partition);
            if (route != null && route.directory() != null) {
                local.add(route);
            } else if (route != null) {
                byLeader.computeIfAbsent(route.leader(), _ -> new ArrayList<>()).add(route);
            }
        }
        byLeader.forEach((leader, routes) -> requestRanges(lookup, leader, routes));
        onRanges(lookup, local, sources::localRange);
        deadlines.put(lookup, owner.schedule(WAIT_MS, () -> complete(lookup)));
        completeLookups();
    }

    private void requestRanges(LagLookup lookup, int leader, List<PartitionRoute> routes) {
        long nowMs = clock.monotonicMs();
        ArrayDeque<Long> sentMs = rangeRequestsMs.computeIfAbsent(leader, _ -> new ArrayDeque<>());
        if (!sentMs.isEmpty() && nowMs - sentMs.peek() >= WAIT_MS) {
            return;
        }
        sentMs.add(nowMs);
        lookup.awaitLeader();
        sources.requestRanges(
                leader,
                routes,
                ranges ->
                        owner.tryExecute(() -> {
                            sentMs.removeFirstOccurrence(nowMs);
                            lookup.onLeaderResponse();
                            if (!lookup.isComplete()) {
                                onRanges(lookup, routes, route -> ranges.get(route.id()));
                                completeLookups();
                            }
                        }));
    }

    private void onRanges(
            LagLookup lookup,
            List<PartitionRoute> routes,
            Function<PartitionRoute, @Nullable ReadableRange> ranges) {
        long nowMs = clock.monotonicMs();
        var unread = new ArrayList<UnreadRecordSearch>();
        for (PartitionRoute route : routes) {
            ReadableRange range = ranges.apply(route);
            if (range != null) {
                lookup.onRange(route, range, searches, nowMs, unread);
            }
        }
        reads.add(unread);
    }

    private void completeLookups() {
        deadlines.keySet().stream()
                .filter(lookup -> !lookup.isWaiting())
                .toList()
                .forEach(this::complete);
    }

    private void complete(LagLookup lookup) {
        ScheduledTask deadline = deadlines.remove(lookup);
        if (deadline != null) {
            deadline.cancel();
            lookup.complete(clock.wallMs());
        }
    }

    /// Returns the number of cached searches. Must be called on the queue.
    int cachedSearches() {
        return searches.size();
    }

    @Override
    public void close() {
        owner.close();
    }
}

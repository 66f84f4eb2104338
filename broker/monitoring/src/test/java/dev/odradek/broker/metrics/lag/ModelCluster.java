package dev.odradek.broker.metrics.lag;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Simulated leaders and disks under one [ConsumerLags]. It checks the invariants of the requests
/// that it receives.
final class ModelCluster implements LagSources {
    static final NamedInvariant ONE_READ_PER_SOURCE = NamedInvariant.of("OneReadPerSource");
    static final NamedInvariant READS_BOUNDED = NamedInvariant.of("ReadsBounded");
    static final NamedInvariant LOOKUP_ENDS_IN_TIME = NamedInvariant.of("LookupEndsInTime");

    /// Stands for this broker's log directory where a leader's ID is expected.
    static final int DISK = -1;

    final SimClock clock = new SimClock();
    final SimTasks tasks;
    final ConsumerLags lags;
    final Map<TopicPartition, ModelLog> logs = new LinkedHashMap<>();
    int failurePercent;
    int throttleMs;
    int rangeRequests;
    int readRequests;
    long uncompactedReads;
    long readBytes;

    private final Random random;
    private final TaskQueue network;
    private final Set<ReadSource> reading = new HashSet<>();

    /// The requests that wait for each frozen leader.
    private final Map<Integer, List<Runnable>> frozen = new HashMap<>();

    ModelCluster(Random random) {
        this.random = random;
        this.tasks = new SimTasks(clock, random);
        this.network = tasks.queue("network", Integer.MAX_VALUE);
        this.lags = new ConsumerLags(this, tasks.queue("consumer-lag", 100), clock);
    }

    ModelLog add(int leader) {
        var log = new ModelLog(logs.size(), leader);
        logs.put(log.id, log);
        return log;
    }

    ModelLog log(TopicPartition id) {
        return Objects.requireNonNull(logs.get(id));
    }

    void freeze(int leader) {
        frozen.putIfAbsent(leader, new ArrayList<>());
    }

    void thaw(int leader) {
        Objects.requireNonNullElse(frozen.remove(leader), List.<Runnable>of())
                .forEach(Runnable::run);
    }

    /// Runs a lookup to its end.
    List<Lag> lookUp(List<Position> positions) {
        CompletableFuture<List<Lag>> result = lags.lookUp(positions);
        ViolationException.check(
                tasks.runUntil(result::isDone, ConsumerLags.WAIT_MS + 1),
                LOOKUP_ENDS_IN_TIME,
                "a lookup has no result after %d ms",
                ConsumerLags.WAIT_MS);
        return result.resultNow();
    }

    @Override
    public @Nullable PartitionRoute route(TopicPartition partition) {
        ModelLog log = logs.get(partition);
        return log == null || log.leader < 0 ? null : log.route();
    }

    @Override
    public ReadableRange localRange(PartitionRoute route) {
        return log(route.id()).range();
    }

    @Override
    public void requestRanges(
            int leader,
            List<PartitionRoute> routes,
            Consumer<Map<TopicPartition, ReadableRange>> then) {
        rangeRequests++;
        send(
                leader,
                () -> {
                    var ranges = new HashMap<TopicPartition, ReadableRange>();
                    routes.stream()
                            .filter(this::isServed)
                            .forEach(route -> ranges.put(route.id(), log(route.id()).range()));
                    then.accept(ranges);
                });
    }

    @Override
    public void read(ReadSource source, List<RecordRead> reads, Consumer<Supplier<Response>> then) {
        readRequests++;
        uncompactedReads += reads.stream().filter(read -> !read.route().isCompacted()).count();
        ViolationException.check(reading.add(source), ONE_READ_PER_SOURCE, "%s", source);
        ViolationException.check(
                reads.stream().mapToLong(RecordRead::bytesMax).sum()
                                <= UnreadRecordSearch.READ_BYTES_MAX
                        && reads.stream().map(read -> read.route().id()).distinct().count()
                                == reads.size(),
                READS_BOUNDED,
                "a request is too large or repeats a partition: %s",
                reads);
        send(
                source.leader(),
                () -> {
                    Response response = serve(source, reads);
                    // The logs can change while the response is in flight.
                    network.schedule(
                            random.nextInt(3),
                            () -> {
                                reading.remove(source);
                                then.accept(() -> response);
                            });
                });
    }

    private Response serve(ReadSource source, List<RecordRead> reads) {
        if (throttleMs > 0) {
            return Response.failed(reads, throttleMs);
        }
        var results = new ArrayList<List<ScanResult>>();
        long sizeBytes = 0;
        for (RecordRead read : reads) {
            ModelLog log = log(read.route().id());
            if (!isServed(read.route()) || read.offset() < log.start) {
                results.add(RecordScan.all(read, ScanResult.FAILED));
                continue;
            }
            boolean atLeastOneBatch = sizeBytes == 0 || source.leader() == DISK;
            ByteBuf batches =
                    log.read(read.offset(), read.bytesMax(), atLeastOneBatch, source.isStable());
            sizeBytes += batches.readableBytes();
            results.add(
                    RecordScan.of(
                            read,
                            batches,
                            source.isStable() ? log.abortedFrom(read.offset()) : null));
        }
        readBytes += sizeBytes;
        return new Response(results, sizeBytes, 0);
    }

    private boolean isServed(PartitionRoute route) {
        ModelLog log = log(route.id());
        return log.epoch == route.leaderEpoch()
                && log.topicId.equals(route.topicId())
                && random.nextInt(100) >= failurePercent;
    }

    private void send(int leader, Runnable request) {
        network.schedule(
                1,
                () -> {
                    List<Runnable> held = frozen.get(leader);
                    if (held == null) {
                        request.run();
                    } else {
                        held.add(request);
                    }
                });
    }
}

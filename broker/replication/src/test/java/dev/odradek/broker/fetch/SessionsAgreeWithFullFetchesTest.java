package dev.odradek.broker.fetch;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A consumer fetches with a session, which visits only [ChangedPartitions], and without one. Both
/// must give it the same view, even at the instant at which a producer is acknowledged. [Seeds]
/// describes the options.
class SessionsAgreeWithFullFetchesTest {
    private static final short VERSION = 12;
    private static final int PARTITIONS = 3;

    /// A further partition, whose record is fetched again and again. Each fetch therefore completes
    /// at once although it may wait, and relies on the notifications of the other partitions.
    private static final int BUSY = PARTITIONS;

    private static final int FOLLOWER = 2;
    private static final int STEPS = 200;
    private static final int BYTES_MAX = 1_000_000;
    private static final LogConfig CONFIG =
            LogConfig.defaults().with(new RetentionConfig(true, -1, 0, 0));

    @Test
    void sessionMissesNoChange() {
        Seeds.forEach(
                5,
                seed -> {
                    var clock = new SimClock();
                    var tasks = new SimTasks(clock, new Random(seed));
                    try (TestLogs logs = TestLogs.inMemory(tasks)) {
                        new Run(new Random(seed), clock, tasks, logs).compare();
                    }
                });
    }

    /// A consumer's knowledge of a partition after a fetch.
    private record View(short error, long highWatermark, long logStartOffset, int recordBytes) {
        static View of(PartitionData data) {
            int recordBytes = 0;
            if (data.records() instanceof LogSlice slice && !slice.isEmpty()) {
                recordBytes = slice.sizeBytes();
                slice.release();
            }
            return new View(
                    data.errorCode(), data.highWatermark(), data.logStartOffset(), recordBytes);
        }

        View withoutRecords() {
            return new View(error, highWatermark, logStartOffset, 0);
        }
    }

    private record Result(Map<Integer, View> withSession, Map<Integer, View> withoutSession) {}

    private static final class Run {
        private final Random random;
        private final SimTasks tasks;
        private final TaskQueue loop;
        private final FetchService fetches;
        private final List<Partition> partitions = new ArrayList<>();
        private final Map<Integer, Long> positions = new TreeMap<>();
        private final Map<Integer, Long> moved = new TreeMap<>();
        private final List<Result> results = new ArrayList<>();
        private final Map<Integer, View> known = new TreeMap<>();
        private int sessionId;
        private int sessionEpoch;

        Run(Random random, SimClock clock, SimTasks tasks, TestLogs logs) {
            this.random = random;
            this.tasks = tasks;
            this.loop = tasks.queue("loop", 100);
            this.fetches =
                    new FetchService(
                            (_, _, index, _) -> new PartitionLookup.Found(partitions.get(index)),
                            ReplicaSelector.LEADER,
                            new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                            new FetchSessions(2, 100, random),
                            new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                            clock,
                            new FetchService.Limits(BYTES_MAX, 300_000, true));
            List<Integer> replicas = List.of(BROKER, FOLLOWER);
            for (int index = 0; index <= BUSY; index++) {
                partitions.add(logs.partition(TOPIC, index, CONFIG));
                partitions.getLast().apply(registration(BROKER, 0, replicas, replicas));
                seek(index, 0);
            }
            var _ = partitions.get(BUSY).append(batch("a"), AppendOrigin.CLIENT, true);
            replicate(partitions.get(BUSY));
        }

        void compare() {
            for (int step = 0; step < STEPS; step++) {
                loop.execute(this::step);
                tasks.runDue();
            }
            assertThat(results)
                    .isNotEmpty()
                    .allSatisfy(each ->
                            assertThat(each.withSession()).isEqualTo(each.withoutSession()));
        }

        private void step() {
            int index = random.nextInt(PARTITIONS);
            Partition partition = partitions.get(index);
            long startOffset = partition.log().logStartOffset();
            long committed = random.nextLong(startOffset, partition.log().highWatermark() + 1);
            switch (random.nextInt(13)) {
                case 0, 1 -> produce(partition);
                case 2, 3 -> replicate(partition);
                case 4 -> partition.deleteRecordsBefore(committed, _ -> {});
                case 5 -> seek(index, committed);
                case 6 -> partition.log().maintenance().applyRetention();
                default -> fetchBothWays();
            }
        }

        /// The next request of the producer's connection starts as soon as it is acknowledged.
        private void produce(Partition partition) {
            var _ = partition.append(batch("a"), AppendOrigin.CLIENT, true);
            partition.whenCommitted(partition.log().logEndOffset(), 0, _ -> fetchBothWays());
        }

        private void replicate(Partition partition) {
            long endOffset = partition.log().logEndOffset();
            var _ =
                    partition.onFollowerFetch(
                            new FollowerFetch(FOLLOWER, -1, 0, endOffset, 0, endOffset));
        }

        private void seek(int index, long offset) {
            positions.put(index, offset);
            moved.put(index, offset);
        }

        private void fetchBothWays() {
            Map<Integer, View> full = views(fetch(request(positions).sessionEpoch(-1)));

            FetchResponse response =
                    fetch(request(moved).sessionId(sessionId).sessionEpoch(sessionEpoch++));
            sessionId = response.sessionId();
            moved.clear();
            known.replaceAll((_, view) -> view.withoutRecords());
            known.putAll(views(response));
            results.add(new Result(new TreeMap<>(known), full));

            known.forEach((index, view) -> {
                if (view.recordBytes() > 0 && index != BUSY) {
                    seek(index, view.highWatermark());
                }
            });
        }

        private FetchResponse fetch(FetchRequest request) {
            List<FetchResponse> responses = new ArrayList<>();
            var _ =
                    fetches.fetch(
                            request,
                            VERSION,
                            FetchAuthorization.ALLOW_ALL,
                            FetchAdmission.UNLIMITED,
                            null,
                            loop,
                            responses::add);
            return responses.getFirst();
        }

        private static FetchRequest request(Map<Integer, Long> offsets) {
            var topic = new FetchTopic().topic(TOPIC);
            offsets.forEach((index, offset) ->
                    topic.partitions()
                            .add(
                                    new FetchPartition()
                                            .partition(index)
                                            .fetchOffset(offset)
                                            .partitionMaxBytes(BYTES_MAX)));
            return new FetchRequest()
                    .minBytes(1)
                    .maxWaitMs(500)
                    .maxBytes(BYTES_MAX)
                    .topics(List.of(topic));
        }

        private static Map<Integer, View> views(FetchResponse response) {
            Map<Integer, View> views = new TreeMap<>();
            for (var topic : response.responses()) {
                topic.partitions().forEach(data -> views.put(data.partitionIndex(), View.of(data)));
            }
            return views;
        }
    }
}

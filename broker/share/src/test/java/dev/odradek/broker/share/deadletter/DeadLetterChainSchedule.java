package dev.odradek.broker.share.deadletter;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics.Letter;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/// A random schedule in which every record fails, also in the dead-letter topics, and goes on to a
/// random one of those. The first topic has compacted offsets and transaction markers, and the
/// leaders of the others fail intermittently.
public final class DeadLetterChainSchedule {
    /// No record returns to a topic that it has been in.
    public static final NamedInvariant NO_LOOP = NamedInvariant.of("NoDeadLetterLoop");

    private static final int STEPS = 40;
    private static final int RETRIES_MS = 600_000;

    private final Random random;
    private final SimTasks tasks;
    private final TestLogs logs;
    private final FakeDeadLetterTopics leaders = new FakeDeadLetterTopics();
    private final DeadLetterWriter writer;
    private final List<Topic> topics = new ArrayList<>();

    private final class Topic {
        final String name;
        final Partition partition;

        /// By offset, the topics that each record has been in, including this one.
        final TreeMap<Long, List<String>> paths = new TreeMap<>();

        long failedUntil;

        Topic(String name) {
            this.name = name;
            this.partition = logs.partition(name, 0, LogConfig.defaults());
            List<Integer> replicas = List.of(TestLogs.BROKER);
            partition.apply(TestLogs.registration(TestLogs.BROKER, 0, replicas, replicas));
        }

        /// Appends a record after `gap` compacted offsets.
        void append(int gap, List<String> earlierTopics, EncodedHeaders headers) {
            ByteBuf batch = Unpooled.buffer();
            try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
                builder.append(gap, logs.wallMs, new byte[1], new byte[1], headers);
                builder.finish();
            }
            partition.append(batch, AppendOrigin.CLIENT, true);
            var path = new ArrayList<>(earlierTopics);
            path.add(name);
            paths.put(partition.log().logEndOffset() - 1, path);
        }
    }

    public DeadLetterChainSchedule(long seed) {
        var clock = new SimClock();
        this.random = new Random(seed);
        this.tasks = new SimTasks(clock, random);
        this.logs = TestLogs.inMemory(tasks);
        this.writer = leaders.writer(tasks, clock);
        topics.add(new Topic("orders"));
        for (int i = random.nextInt(5); i >= 0; i--) {
            topics.add(new Topic("dlq." + i));
        }
    }

    public void run() {
        try (logs) {
            for (int i = 0; i < STEPS; i++) {
                produce(topics.getFirst());
                Topic from = topics.get(random.nextInt(topics.size()));
                if (from.failedUntil < from.partition.log().logEndOffset()) {
                    failNewRecords(from, topics.get(random.nextInt(1, topics.size())));
                }
            }
        }
    }

    private void produce(Topic topic) {
        if (random.nextInt(4) == 0) {
            var marker = new EndTxnMarker(random.nextBoolean(), 0);
            topic.partition.append(
                    ControlRecords.markerBatch(7, (short) 0, logs.wallMs, marker),
                    AppendOrigin.COORDINATOR,
                    true);
        } else {
            // The application has resubmitted this record with its dead-letter headers.
            var headers = new EncodedHeaders().add("__dlq.errors.topic", "dlq.0");
            topic.append(random.nextInt(3), List.of(), headers);
        }
    }

    private void failNewRecords(Topic from, Topic to) {
        long end = from.partition.log().logEndOffset();
        write(
                from,
                to,
                new DeadLetterRange(
                        from.failedUntil, end - 1, 5, DeadLetterRange.Cause.DELIVERY_LIMIT));
        from.paths
                .tailMap(from.failedUntil)
                .forEach((offset, path) ->
                        ViolationException.check(
                                path.contains(to.name) || leaders.offsets().contains(offset),
                                DeadLetterHistory.AT_LEAST_ONCE,
                                "record %d with the path %s is not in %s",
                                offset,
                                path,
                                to.name));
        from.failedUntil = end;
        for (Letter letter : leaders.stored) {
            List<String> path = from.paths.getOrDefault(letter.offset(), List.of());
            ViolationException.check(
                    !path.isEmpty(),
                    DeadLetterHistory.NO_GAP,
                    "%s has no record at offset %d",
                    from.name,
                    letter.offset());
            ViolationException.check(
                    !path.contains(to.name),
                    NO_LOOP,
                    "a record with the path %s returns to %s",
                    path,
                    to.name);
            var headers = new EncodedHeaders();
            letter.headers().forEach(headers::add);
            to.append(0, path, headers);
        }
    }

    private void write(Topic from, Topic to, DeadLetterRange range) {
        leaders.stored.clear();
        leaders.route =
                new DeadLetterRoute.Destination(
                        to.partition.topicPartition(),
                        TestLogs.TOPIC_ID,
                        TestLogs.BROKER,
                        random.nextInt(500, 2_000),
                        random.nextBoolean());
        leaders.leader =
                (batch, callback) -> {
                    if (random.nextInt(5) == 0) {
                        callback.onResult(ErrorCode.NOT_ENOUGH_REPLICAS, null);
                    } else {
                        leaders.store(batch, callback);
                    }
                };
        writer.write(
                new DeadLetterSource("g", from.partition, () -> true), List.of(range), () -> {});
        tasks.runForMs(RETRIES_MS);
    }
}

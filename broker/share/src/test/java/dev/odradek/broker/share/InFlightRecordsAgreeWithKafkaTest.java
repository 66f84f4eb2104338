package dev.odradek.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.share.ScriptedLog.Batch;
import dev.odradek.broker.share.Settlement.Accepted;
import dev.odradek.broker.share.Settlement.Rejected;
import dev.odradek.broker.share.deadletter.DeadLetterRange;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import kafka.server.share.KafkaSharePartition;
import kafka.server.share.KafkaSharePartition.DeadLetters;
import kafka.server.share.KafkaSharePartition.Write;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.junit.jupiter.api.Test;

/// Runs members of a share group that randomly fetch, acknowledge, fail and return against both
/// this implementation and Kafka's share-partition. Both must deliver the same records, reject the
/// same acknowledgements, write the same state and send the same records to the dead-letter topic.
/// See [Seeds] for the options.
class InFlightRecordsAgreeWithKafkaTest {
    private static final int STEPS = 300;
    private static final int LOCK_MS = 1_000;

    @Test
    void matchesKafkaForRandomEventSequences() {
        Seeds.forEach(
                100,
                seed -> {
                    var run = new Run(new Random(seed));
                    try {
                        for (int step = 0; step < STEPS && !run.isOver; step++) {
                            run.step();
                        }
                    } catch (AssertionError | RuntimeException e) {
                        throw new AssertionError(run.trace(), e);
                    }
                });
    }

    /// A record range in a form that both implementations can be compared in.
    private record Range(long first, long last, int state, int deliveryCount) {}

    private record Delivery(String member, long first, long last) {}

    private record Pending(StateChange ours, Write kafkas, long startedMs) {}

    private static final class Run {
        private final Random random;
        private final ScriptedLog log;
        private final ShareFetchConfig config;
        private final InFlightRecords ours;
        private final KafkaSharePartition kafkas;
        private final List<Delivery> delivered = new ArrayList<>();
        private final List<Pending> pending = new ArrayList<>();
        private final List<String> trace = new ArrayList<>();
        // Kafka loops forever if compaction removed all records in a gap of the previous leader's
        // state.
        private final boolean isCompacted;
        private long nowMs;
        private boolean isOver;

        Run(Random random) {
            this.random = random;
            boolean hasAborted = random.nextInt(4) == 0;
            this.log = new ScriptedLog(random, 1 + random.nextInt(12), hasAborted);
            int deliveries = 2 + random.nextInt(6);
            int locks = 20 + random.nextInt(80);
            this.config =
                    new ShareFetchConfig(
                            LOCK_MS, deliveries, locks, "latest", true, true, random.nextBoolean());
            for (int i = random.nextInt(10); i > 0; i--) {
                log.append();
            }
            // Kafka fails on an aborted batch that begins before the group's start offset.
            List<Range> written =
                    hasAborted || random.nextBoolean() ? List.of() : writtenBefore(deliveries);
            long start = written.isEmpty() ? log.someStart() : firstWritten(written);
            this.isCompacted = written.isEmpty() && random.nextBoolean();
            trace.add("from %d, %s, %s".formatted(start, written, config));
            this.ours =
                    InFlightRecords.load(
                            start,
                            written.stream()
                                    .map(each ->
                                            new ReadShareGroupStateResponse.StateBatch()
                                                    .firstOffset(each.first())
                                                    .lastOffset(each.last())
                                                    .deliveryState((byte) each.state())
                                                    .deliveryCount((short) each.deliveryCount()))
                                    .toList());
            this.kafkas =
                    new KafkaSharePartition(
                            locks,
                            deliveries,
                            LOCK_MS,
                            config.usesDeadLetterTopic(),
                            start,
                            written.stream()
                                    .map(each ->
                                            new PersisterStateBatch(
                                                    each.first(),
                                                    each.last(),
                                                    (byte) each.state(),
                                                    (short) each.deliveryCount()))
                                    .toList());
        }

        private long firstWritten(List<Range> written) {
            // Sometimes the previous leader had already delivered the preceding records.
            return random.nextBoolean() ? written.getFirst().first() : 0;
        }

        /// Returns state that a previous leader may have left: whole or partial batches, with gaps.
        private List<Range> writtenBefore(int deliveries) {
            var written = new ArrayList<Range>();
            for (long next = 0; next < log.endOffset(); ) {
                long last = Math.min(log.endOffset() - 1, next + random.nextInt(8));
                if (random.nextInt(3) > 0) {
                    int state = new int[] {0, 2, 3, 4}[random.nextInt(4)];
                    written.add(new Range(next, last, state, 1 + random.nextInt(deliveries - 1)));
                }
                next = last + 1;
            }
            return written;
        }

        String trace() {
            return "\n"
                    + String.join("\n", trace.subList(Math.max(0, trace.size() - 40), trace.size()))
                    + "\nours: "
                    + ours
                    + "\nKafka's: "
                    + kafkas;
        }

        void step() {
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> log.append();
                case 3, 4, 5, 6, 7, 8 -> fetch();
                case 9, 10, 11, 12, 13 -> acknowledge();
                case 14 -> release();
                case 15 -> advance();
                case 16 -> compact();
                case 17 -> writeDeadLetters();
                default -> completeWrite();
            }
            if (isOver) {
                return;
            }
            assertThat(ours.nextFetchOffset()).as("next").isEqualTo(kafkas.nextFetchOffset());
            assertThat(ours.startOffset()).as("start").isEqualTo(kafkas.startOffset());
            assertThat(ours.endOffset()).as("end").isEqualTo(kafkas.endOffset());
            assertThat(ours.completed()).as("done").isEqualTo(kafkas.deliveryCompleteCount());
            // Kafka can be full of records that no member will acknowledge. This implementation
            // still has capacity then.
            assertThat(!kafkas.canAcquireRecords() || ours.canAcquire(config)).as("room").isTrue();
        }

        private void compact() {
            if (isCompacted && random.nextInt(5) == 0) {
                log.compact();
                trace.add("compacted");
            }
        }

        private void fetch() {
            long offset = ours.nextFetchOffset();
            if (!kafkas.canAcquireRecords()) {
                return;
            }
            List<Batch> read = log.read(offset, 1 + random.nextInt(6));
            if (read.isEmpty()) {
                return;
            }
            String member = "m" + random.nextInt(3);
            var wanted =
                    new AcquireLimits(
                            1 + random.nextInt(40), 1 + random.nextInt(20), random.nextInt(3) == 0);
            trace.add("%s fetches %s at %d: %s".formatted(member, wanted, offset, read));
            var acquired =
                    new Acquisition(ours, member, wanted, ScriptedLog.ours(read), config, nowMs)
                            .acquire(offset).stream()
                                    .map(each ->
                                            new Range(
                                                    each.firstOffset(),
                                                    each.lastOffset(),
                                                    1,
                                                    each.deliveryCount()))
                                    .toList();
            List<Range> expected;
            try {
                expected = kafkasAcquire(member, wanted, offset, read);
            } catch (IllegalArgumentException e) {
                // Kafka fails if it is at capacity and the log was compacted after its end offset.
                isOver = true;
                return;
            }
            trace.add("  gets " + expected);
            assertThat(acquired).as("acquired").isEqualTo(expected);
            acquired.forEach(
                    each -> delivered.add(new Delivery(member, each.first(), each.last())));
        }

        private List<Range> kafkasAcquire(
                String member, AcquireLimits wanted, long offset, List<Batch> read) {
            return kafkas
                    .acquire(
                            member,
                            wanted.isRecordLimit(),
                            wanted.batchSize(),
                            wanted.recordsMax(),
                            offset,
                            ScriptedLog.kafkas(read),
                            ScriptedLog.aborted(read))
                    .stream()
                    .map(each ->
                            new Range(
                                    each.firstOffset(), each.lastOffset(), 1, each.deliveryCount()))
                    .toList();
        }

        private void acknowledge() {
            if (delivered.isEmpty()) {
                return;
            }
            Delivery some = delivered.get(random.nextInt(delivered.size()));
            String member = random.nextInt(10) == 0 ? "m" + random.nextInt(3) : some.member();
            long first = some.first();
            long last = some.last();
            if (random.nextInt(3) == 0) {
                first += random.nextInt((int) (last - first + 1));
                last -= random.nextInt((int) (last - first + 1));
            }
            if (random.nextInt(30) == 0) {
                last += random.nextInt(30);
            }
            List<Byte> types = new ArrayList<>();
            long count = random.nextInt(3) == 0 ? last - first + 1 : 1;
            for (int i = 0; i < count; i++) {
                types.add((byte) (random.nextInt(3) > 0 ? 1 : random.nextInt(5)));
            }
            trace.add("%s acknowledges %d-%d: %s".formatted(member, first, last, types));
            var outcome =
                    new Settlement(ours, config, nowMs)
                            .acknowledge(member, List.of(new Acknowledgement(first, last, types)));
            CompletableFuture<Void> expected;
            try {
                expected =
                        kafkas.acknowledge(
                                member, List.of(new ShareAcknowledgementBatch(first, last, types)));
            } catch (NullPointerException e) {
                // Kafka fails on records after the start offset if nothing is in flight.
                assertThat(outcome).isInstanceOf(Rejected.class);
                return;
            }
            switch (outcome) {
                case Rejected(ErrorCode error, _) ->
                        assertThat(error.code()).isEqualTo(error(expected).code());
                case Accepted(StateChange change) -> {
                    if (expected.isCompletedExceptionally()) {
                        assertThat(error(expected)).isEqualTo(Errors.NONE);
                    }
                    written(change);
                }
            }
        }

        private static Errors error(CompletableFuture<Void> result) {
            assertThat(result).isCompletedExceptionally();
            try {
                result.join();
                return Errors.NONE;
            } catch (CompletionException e) {
                return Errors.forException(e.getCause());
            }
        }

        private void release() {
            String member = "m" + random.nextInt(3);
            trace.add(member + " leaves");
            StateChange change = new Settlement(ours, config, nowMs).release(member);
            CompletableFuture<Void> released = kafkas.release(member);
            assertThat(released.isCompletedExceptionally()).isFalse();
            written(change);
        }

        /// Checks that both implementations write the same state with the same start offset.
        private void written(StateChange change) {
            List<Write> writes = kafkas.takeWrites();
            assertThat(change.isEmpty()).isEqualTo(writes.isEmpty());
            if (writes.isEmpty()) {
                return;
            }
            var data = writes.getFirst().data();
            assertThat(merged(ranges(change))).isEqualTo(merged(ranges(data.stateBatches())));
            assertThat(ours.startOffset()).isEqualTo(data.startOffset());
            assertThat(ours.completed()).isEqualTo(data.deliveryCompleteCount());
            pending.add(new Pending(change, writes.getFirst(), nowMs));
        }

        private static List<Range> ranges(StateChange change) {
            return change.batches().stream()
                    .map(each ->
                            new Range(
                                    each.firstOffset(),
                                    each.lastOffset(),
                                    each.deliveryState(),
                                    each.deliveryCount()))
                    .toList();
        }

        private static List<Range> ranges(List<PersisterStateBatch> batches) {
            return batches.stream()
                    .map(each ->
                            new Range(
                                    each.firstOffset(),
                                    each.lastOffset(),
                                    each.deliveryState(),
                                    each.deliveryCount()))
                    .toList();
        }

        /// Merges adjacent equal ranges, because Kafka writes individually tracked records one by
        /// one.
        private static List<Range> merged(List<Range> ranges) {
            var merged = new ArrayList<Range>();
            ranges.stream()
                    .sorted(Comparator.comparingLong(Range::first))
                    .forEach(each -> {
                        Range last = merged.isEmpty() ? null : merged.getLast();
                        if (last != null
                                && last.last() + 1 == each.first()
                                && last.state() == each.state()
                                && last.deliveryCount() == each.deliveryCount()) {
                            merged.removeLast();
                            merged.add(
                                    new Range(
                                            last.first(),
                                            each.last(),
                                            each.state(),
                                            each.deliveryCount()));
                        } else {
                            merged.add(each);
                        }
                    });
            return merged;
        }

        private void advance() {
            nowMs += random.nextInt(2 * LOCK_MS);
            trace.add("time is " + nowMs);
            StateChange change = new Settlement(ours, config, nowMs).expire();
            kafkas.advance(nowMs);
            completeAtOnce(change);
        }

        /// Checks that Kafka's pending writes add up to `change`, and lets them all succeed.
        private void completeAtOnce(StateChange change) {
            List<Write> writes = kafkas.takeWrites();
            assertThat(merged(ranges(change)))
                    .isEqualTo(
                            merged(
                                    writes.stream()
                                            .flatMap(write ->
                                                    ranges(write.data().stateBatches()).stream())
                                            .toList()));
            writes.forEach(write -> write.answer(Errors.NONE));
            new Settlement(ours, config, nowMs).complete(change, true);
        }

        /// Completes all writes to the dead-letter topic, and the state writes that follow them.
        private void writeDeadLetters() {
            var archival = new Archival(ours, config);
            List<DeadLetterRange> ready = archival.ready();
            trace.add("dead letters: " + ready);
            var actual = new TreeMap<Long, String>();
            ready.forEach(each ->
                    describe(
                            each.firstOffset(),
                            each.lastOffset(),
                            each.deliveryCount(),
                            each.cause().message(),
                            actual));
            var expected = new TreeMap<Long, String>();
            for (DeadLetters each : kafkas.takeDeadLetters()) {
                var records = each.records();
                describe(
                        records.firstOffset(),
                        records.lastOffset(),
                        records.deliveryCount().orElseThrow(),
                        String.valueOf(records.cause().orElseThrow().getMessage()),
                        expected);
                each.result().complete(null);
            }
            assertThat(actual).as("dead letters").isEqualTo(expected);
            completeAtOnce(archival.archive(ready));
        }

        private static void describe(
                long first,
                long last,
                int deliveryCount,
                String message,
                Map<Long, String> byOffset) {
            for (long offset = first; offset <= last; offset++) {
                byOffset.put(offset, deliveryCount + " " + message);
            }
        }

        /// Whether Kafka would archive records without writing them to the dead-letter topic, which
        /// happens if their last lock expires during a write that fails. See [ArchiverTest].
        private boolean skipsDeadLetterOnRollback(Pending write) {
            return config.usesDeadLetterTopic()
                    && nowMs > write.startedMs()
                    && ranges(write.ours()).stream()
                            .anyMatch(each -> each.deliveryCount() >= config.deliveryCountLimit());
        }

        /// Completes a pending state write, successfully or with an error.
        private void completeWrite() {
            if (pending.isEmpty()) {
                return;
            }
            Pending next = pending.remove(random.nextInt(pending.size()));
            boolean isWritten = random.nextInt(5) > 0 || skipsDeadLetterOnRollback(next);
            trace.add((isWritten ? "written: " : "not written: ") + ranges(next.ours()));
            new Settlement(ours, config, nowMs).complete(next.ours(), isWritten);
            next.kafkas().answer(isWritten ? Errors.NONE : Errors.COORDINATOR_NOT_AVAILABLE);
        }
    }
}

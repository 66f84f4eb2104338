package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.node.TestNode;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs random operations of producers, some of which violate the protocol, against an Odradek log
/// and an Apache Kafka log. Both must agree on the result of each append, the last stable offset,
/// the aborted transactions, the active producers and the producers in the snapshot files.
@SuppressWarnings("NullAway") // JUnit sets the fields, and a missing log fails the test anyway
final class ProducersAgreeWithKafkaTest {
    private static final int STEPS = 500;
    private static final int PRODUCERS = 5;
    private static final int KAFKA_RETAINED_BATCHES = 5;
    private static final int EXPIRATION_MS = 10_000;
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    // Segments roll only on request, because Kafka also rolls for an append that it
                    // then rejects.
                    .with(
                            SegmentConfig.DEFAULTS
                                    .withSegmentBytes(1024 * 1024)
                                    .withIndexIntervalBytes(300))
                    .with(RetentionConfig.DEFAULTS.withFileDeleteDelayMs(3_600_000));

    @TempDir Path ours;
    @TempDir Path theirs;

    private final List<String> trace = new ArrayList<>();
    private final TreeSet<Long> ends = new TreeSet<>(List.of(0L));
    // The size of each batch, by base offset.
    private final Map<Long, Integer> sizes = new HashMap<>();
    private final Map<Long, VerificationGuard> guards = new HashMap<>();
    private final Map<Long, org.apache.kafka.storage.internals.log.VerificationGuard> kafkaGuards =
            new HashMap<>();
    private Random random;
    private TestNode node;
    private PartitionLog log;
    private KafkaLog kafka;
    private long nowMs;

    private final Time time =
            new Time() {
                @Override
                public long milliseconds() {
                    return nowMs;
                }

                @Override
                public long nanoseconds() {
                    return nowMs * 1_000_000;
                }

                @Override
                public void sleep(long ms) {
                    throw new AssertionError("sleeps");
                }

                @Override
                public void waitObject(
                        Object object,
                        java.util.function.Supplier<Boolean> condition,
                        long deadlineMs) {
                    throw new AssertionError("waits");
                }
            };

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void appendResultsAndProducerStateMatchKafka(long seed) throws IOException {
        random = new Random(seed);
        boolean verifies = seed % 2 == 0;
        nowMs = System.currentTimeMillis();
        node = new TestNode(ours);
        node.config = CONFIG;
        node.producers = new ProducerSettings(EXPIRATION_MS, verifies);
        node.wallMs.set(nowMs);
        log = node.start();
        kafka = kafka(verifies, false, 0, 0);
        try {
            for (int i = 0; i < STEPS; i++) {
                step(verifies);
                ends.add(log.logEndOffset());
                assertThat(state()).as(this::describeTrace).isEqualTo(kafkaState());
            }
        } finally {
            node.close();
            kafka.close();
        }
    }

    private KafkaLog kafka(boolean verifies, boolean clean, long start, long recoveryPoint)
            throws IOException {
        return new KafkaLog(
                theirs.resolve("orders-0"),
                CONFIG,
                clean,
                start,
                recoveryPoint,
                time,
                new ProducerStateManagerConfig(EXPIRATION_MS, verifies));
    }

    private void step(boolean verifies) throws IOException {
        nowMs += random.nextInt(20);
        int roll = random.nextInt(100);
        if (roll < 45) {
            write();
        } else if (roll < 60) {
            end();
        } else if (roll < 68) {
            verify();
        } else if (roll < 76) {
            replicate();
        } else if (roll < 88) {
            long offset = boundary();
            trace.add("high watermark " + offset);
            log.highWatermark(offset);
            kafka.log.updateHighWatermark(offset);
        } else if (roll < 90) {
            truncate();
        } else if (roll < 92) {
            trim();
        } else if (roll < 94) {
            nowMs += random.nextInt(EXPIRATION_MS / 2);
            trace.add("expire");
            node.wallMs.set(nowMs);
            log.maintenance().expireProducers();
            kafka.log.removeExpiredProducers(nowMs);
        } else if (roll < 96) {
            trace.add("roll");
            log.roll();
            kafka.log.roll();
        } else if (roll < 97) {
            restart(verifies);
        }
        node.wallMs.set(nowMs);
    }

    /// Returns a random batch boundary at or after the high watermark, because a follower holds
    /// only complete batches.
    private long boundary() {
        return boundary(log.highWatermark(), log.logEndOffset());
    }

    private long boundary(long from, long to) {
        List<Long> possible = List.copyOf(ends.subSet(from, true, to, true));
        return possible.get(random.nextInt(possible.size()));
    }

    // --- Appends ---------------------------------------------------------------------------------

    private void write() {
        long producer = random.nextInt(PRODUCERS);
        boolean transactional = producer % 2 == 0 ? random.nextInt(20) > 0 : random.nextInt(8) == 0;
        // A producer writes to a partition either directly or through a coordinator, never both.
        boolean coordinator = transactional && producer == 0;
        Batches batch = batch().at(nowMs);
        if (transactional) {
            batch.transactional();
        }
        batch.producer(
                producer, epochOf(producer), coordinator ? -1 : sequenceOf(producer, trace.size()));
        ByteBuf records = batch.ofSize(1 + random.nextInt(3), random.nextInt(100));
        append(records, coordinator ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT, 0);
    }

    private int knownEpochOf(long producer) {
        for (ActiveProducer active : log.activeProducers()) {
            if (active.producerId() == producer) {
                return active.epoch();
            }
        }
        return 0;
    }

    private int epochOf(long producer) {
        int known = knownEpochOf(producer);
        int roll = random.nextInt(20);
        return roll == 0 ? known + 1 : roll == 1 ? Math.max(0, known - 1) : known;
    }

    private int sequenceOf(long producer, int step) {
        int last = -1;
        for (ActiveProducer active : log.activeProducers()) {
            if (active.producerId() == producer) {
                last = active.lastSequence();
            }
        }
        int roll = random.nextInt(20);
        if (last < 0) {
            // Some producers start at an arbitrary sequence, and some just before the sequence
            // wraps.
            return roll < 2 ? step : roll < 4 ? Integer.MAX_VALUE - 2 : 0;
        }
        int next = last == Integer.MAX_VALUE ? 0 : last + 1;
        if (roll < 5) {
            return Math.max(0, next - random.nextInt(8));
        }
        return roll == 5 ? next + 1 : roll == 6 ? 0 : next;
    }

    private void end() {
        long producer = random.nextInt(PRODUCERS);
        int version = random.nextInt(3);
        int epoch = epochOf(producer) + (version == 2 && random.nextInt(5) > 0 ? 1 : 0);
        int coordinatorEpoch = 5 + (random.nextInt(10) == 0 ? trace.size() / 100 : 0);
        boolean commit = random.nextBoolean();
        trace.add("marker of " + producer + ", version " + version + ", commit " + commit);
        append(
                batch().at(nowMs).producer(producer, epoch, -1).marker(commit, coordinatorEpoch),
                AppendOrigin.COORDINATOR,
                version);
    }

    private void verify() {
        long producer = random.nextInt(PRODUCERS);
        int epoch = epochOf(producer);
        int sequence = sequenceOf(producer, trace.size());
        boolean epochBumps = random.nextBoolean();
        trace.add("verify " + producer + " epoch " + epoch + " sequence " + sequence);
        String actual =
                switch (log.startVerification(producer, (short) epoch, sequence, epochBumps)) {
                    case VerificationStart.NotNeeded _ -> {
                        guards.put(producer, VerificationGuard.NONE);
                        yield "not needed";
                    }
                    case VerificationStart.Required(var guard) -> {
                        guards.put(producer, guard);
                        yield "asked";
                    }
                    case VerificationStart.Rejected(var rejection) -> rejection.error().name();
                };
        String expected;
        try {
            var guard =
                    kafka.log.maybeStartTransactionVerification(
                            producer, sequence, (short) epoch, epochBumps);
            kafkaGuards.put(producer, guard);
            boolean none =
                    guard.equals(org.apache.kafka.storage.internals.log.VerificationGuard.SENTINEL);
            expected = none ? "not needed" : "asked";
        } catch (ApiException e) {
            expected = Errors.forException(e).name();
        }
        assertThat(actual).as(this::describeTrace).isEqualTo(expected);
    }

    private void append(ByteBuf records, AppendOrigin origin, int version) {
        var batch = new RecordBatchView().wrap(records, 0);
        long producer = batch.producerId();
        String producerAndEpoch = "%d epoch %d".formatted(producer, batch.producerEpoch());
        String batchDescription =
                "producer %s sequence %d+%d "
                        .formatted(producerAndEpoch, batch.baseSequence(), batch.recordCount());
        trace.add(
                "append %s: %stransactional %s control %s"
                        .formatted(
                                origin,
                                batchDescription,
                                batch.isTransactional(),
                                batch.isControl()));
        var theirCopy = KafkaLog.memoryRecords(records);
        String expected;
        try {
            expected =
                    text(
                            kafka.log.appendAsLeader(
                                    theirCopy,
                                    0,
                                    org.apache.kafka.storage.internals.log.AppendOrigin.valueOf(
                                            origin.name()),
                                    RequestLocal.noCaching(),
                                    kafkaGuards.getOrDefault(
                                            producer,
                                            org.apache.kafka.storage.internals.log.VerificationGuard
                                                    .SENTINEL),
                                    (short) version));
        } catch (ApiException e) {
            expected = Errors.forException(e).name();
        }
        VerificationGuard guard = guards.getOrDefault(producer, VerificationGuard.NONE);
        sizes.put(log.logEndOffset(), batch.sizeBytes());
        String actual = text(log.appendAsLeader(records, 0, origin, guard, version));
        trace.add("  " + expected);
        if (actual.equals("NOT_ENOUGH_REPLICAS") && !guard.equals(VerificationGuard.NONE)) {
            // The producer retries with a new verification, whereas Kafka makes it abort.
            actual = "INVALID_TXN_STATE";
        }
        if (isDuplicateOnlyForKafka(batch, expected)) {
            assertThat(actual)
                    .as(this::describeTrace)
                    .isIn("OUT_OF_ORDER_SEQUENCE_NUMBER", "INVALID_TXN_STATE");
        } else if (!isDuplicateOnlyForOdradek(
                actual, producerAndEpoch, batchDescription, expected)) {
            assertThat(actual).as(this::describeTrace).isEqualTo(expected);
        }
    }

    /// Returns whether Kafka has acknowledged a transactional batch as a duplicate, although the
    /// original's transaction has ended, or the batch starts the sequence again at another time
    /// with other records than the producer's last batch.
    private boolean isDuplicateOnlyForKafka(RecordBatchView batch, String expected) {
        int at = expected.indexOf(" at ");
        if (at < 0 || !batch.isTransactional()) {
            return false;
        }
        long originalMs = Long.parseLong(expected.substring(at + " at ".length()));
        long offset = Long.parseLong(expected.substring(0, expected.indexOf("..")));
        if (batch.baseSequence() == 0
                && batch.maxTimestamp() != originalMs
                && !repeatsLastBatch(batch, offset)) {
            return true;
        }
        return log.activeProducers().stream()
                .filter(active -> active.producerId() == batch.producerId())
                .mapToLong(ActiveProducer::transactionFirstOffset)
                .noneMatch(firstOffset -> firstOffset >= 0 && firstOffset <= offset);
    }

    /// Batches of this test with the same number of records and the same size have equal records.
    private boolean repeatsLastBatch(RecordBatchView batch, long originalOffset) {
        return sizes.getOrDefault(originalOffset, 0) == batch.sizeBytes()
                && log.activeProducers().stream()
                        .anyMatch(active ->
                                active.producerId() == batch.producerId()
                                        && active.lastSequence() == batch.lastSequence());
    }

    /// Returns whether only Odradek recognizes the batch as a duplicate. Kafka remembers a
    /// producer's last five batches, and only the last one after it loads a snapshot, and rejects a
    /// retry of a batch that it has forgotten. Odradek may still recognize the retry, but the trace
    /// must show that it is the same batch.
    private boolean isDuplicateOnlyForOdradek(
            String actual, String producerAndEpoch, String batchDescription, String expected) {
        int at = actual.indexOf(" at ");
        if (at < 0 || expected.contains("..")) {
            return false;
        }
        String offsets = actual.substring(0, at);
        String copied =
                "replicate of "
                        + producerAndEpoch
                        + " at "
                        + offsets.substring(0, offsets.indexOf(".."));
        String producer = producerAndEpoch.substring(0, producerAndEpoch.indexOf(' ') + 1);
        boolean reloaded = false;
        int newer = 0;
        for (int i = trace.size() - 3; i >= 0; i--) {
            String line = trace.get(i);
            reloaded |= line.equals("restart") || line.startsWith("truncate");
            boolean appended =
                    line.contains(batchDescription) && trace.get(i + 1).equals("  " + offsets);
            if (appended || line.equals(copied)) {
                return reloaded || newer >= KAFKA_RETAINED_BATCHES;
            }
            boolean another =
                    line.contains(": producer " + producer) && trace.get(i + 1).contains("..");
            if (another || line.startsWith("replicate of " + producer)) {
                newer++;
            }
        }
        return false;
    }

    /// Appends as a follower, which must accept whatever a leader with different producer state has
    /// accepted.
    private void replicate() throws IOException {
        long producer = random.nextInt(PRODUCERS);
        // The epoch never decreases, because Kafka's handling of that depends on how batches are
        // grouped in a read.
        int epoch = knownEpochOf(producer) + random.nextInt(10) / 9;
        long offset = log.logEndOffset();
        trace.add("replicate of " + producer + " epoch " + epoch + " at " + offset);
        Batches batch = batch().at(nowMs).offset(offset).epoch(0);
        ByteBuf records;
        if (random.nextInt(3) == 0) {
            records = batch.producer(producer, epoch, -1).marker(random.nextBoolean(), 4);
        } else {
            batch.producer(producer, epoch, random.nextInt(1000));
            boolean open =
                    log.activeProducers().stream()
                            .anyMatch(p ->
                                    p.producerId() == producer && p.transactionFirstOffset() >= 0);
            if (open || random.nextBoolean()) {
                batch.transactional();
            }
            records = batch.ofSize(2, 20);
        }
        sizes.put(offset, records.readableBytes());
        kafka.log.appendAsFollower(KafkaLog.memoryRecords(records), 0);
        assertThat(log.appendAsFollower(records))
                .as(this::describeTrace)
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private static String text(AppendOutcome outcome) {
        return switch (outcome) {
            case AppendOutcome.Appended appended ->
                    appended.baseOffset() + ".." + appended.lastOffset();
            case AppendOutcome.Duplicate duplicate ->
                    duplicate.baseOffset()
                            + ".."
                            + duplicate.lastOffset()
                            + " at "
                            + duplicate.timestampMs();
            case AppendOutcome.Rejected rejected -> rejected.error().name();
        };
    }

    private static String text(LogAppendInfo appended) {
        String offsets = appended.firstOffset() + ".." + appended.lastOffset();
        // Kafka sets the log append time only for a duplicate batch.
        return appended.logAppendTime() < 0 ? offsets : offsets + " at " + appended.logAppendTime();
    }

    // --- Truncation, record deletion and restart -------------------------------------------------

    private void truncate() throws IOException {
        long offset = boundary();
        trace.add("truncate to " + offset);
        log.truncateTo(offset);
        ends.tailSet(offset, false).clear();
        kafka.log.truncateTo(offset);
        // Kafka's last stable offset lags until the high watermark is updated again.
        kafka.log.updateHighWatermark(kafka.log.highWatermark());
    }

    private void trim() throws IOException {
        // Use a batch boundary, because within a batch Kafka puts the last stable offset before the
        // log start offset.
        long offset = boundary(log.logStartOffset(), log.highWatermark());
        trace.add("trim to " + offset);
        log.deleteRecordsBefore(offset);
        log.maintenance().applyRetention();
        kafka.log.maybeIncrementLogStartOffset(
                offset, LogStartOffsetIncrementReason.ClientRecordDeletion);
        kafka.log.deleteOldSegments();
    }

    private void restart(boolean verifies) throws IOException {
        long highWatermark = log.highWatermark();
        trace.add("restart");
        kafka.close();
        kafka = kafka(verifies, true, kafka.log.logStartOffset(), kafka.log.logEndOffset());
        kafka.log.updateHighWatermark(highWatermark);
        log = node.restart();
        log.highWatermark(highWatermark);
    }

    // --- Compared state --------------------------------------------------------------------------

    private List<String> state() throws IOException {
        var facts = new ArrayList<String>();
        facts.add("start " + log.logStartOffset() + " end " + log.logEndOffset());
        facts.add("high watermark " + log.highWatermark() + " stable " + log.lastStableOffset());
        var producers = new TreeMap<Long, String>();
        for (ActiveProducer p : log.activeProducers()) {
            producers.put(
                    p.producerId(),
                    "epoch %d sequence %d time %d coordinator %d transaction %d"
                            .formatted(
                                    p.epoch(),
                                    p.lastSequence(),
                                    p.lastTimestampMs(),
                                    p.coordinatorEpoch(),
                                    p.transactionFirstOffset()));
        }
        facts.add(producers.toString());
        for (long from : readFrom()) {
            var slice = (LogSlice) log.read(from, 400, ReadBound.LAST_STABLE, true);
            var aborted = new ArrayList<String>();
            slice.abortedTransactions().stream()
                    // Ignore transactions that start at or after the last stable offset, where no
                    // consumer can read.
                    .filter(a -> a.firstOffset() < log.lastStableOffset())
                    .forEach(a -> aborted.add(a.producerId() + "@" + a.firstOffset()));
            facts.add("read " + from + ": " + slice.sizeBytes() + " bytes, " + aborted);
            slice.release();
        }
        facts.addAll(snapshots(node.partitionPath()));
        return facts;
    }

    private List<String> kafkaState() throws IOException {
        var facts = new ArrayList<String>();
        facts.add("start " + kafka.log.logStartOffset() + " end " + kafka.log.logEndOffset());
        facts.add(
                "high watermark "
                        + kafka.log.highWatermark()
                        + " stable "
                        + kafka.log.lastStableOffset());
        var producers = new TreeMap<Long, String>();
        kafka.log
                .activeProducers()
                .forEach(p ->
                        producers.put(
                                p.producerId(),
                                "epoch %d sequence %d time %d coordinator %d transaction %d"
                                        .formatted(
                                                p.producerEpoch(),
                                                p.lastSequence(),
                                                p.lastTimestamp(),
                                                p.coordinatorEpoch(),
                                                p.currentTxnStartOffset())));
        facts.add(producers.toString());
        for (long from : readFrom()) {
            var read = kafka.log.read(from, 400, FetchIsolation.TXN_COMMITTED, true);
            var aborted = new ArrayList<String>();
            read.abortedTransactions.orElse(List.of()).stream()
                    .filter(a -> a.firstOffset() < kafka.log.lastStableOffset())
                    .forEach(a -> aborted.add(a.producerId() + "@" + a.firstOffset()));
            facts.add("read " + from + ": " + read.records.sizeInBytes() + " bytes, " + aborted);
        }
        facts.addAll(snapshots(theirs.resolve("orders-0")));
        return facts;
    }

    private long[] readFrom() {
        long start = log.logStartOffset();
        long stable = log.lastStableOffset();
        return new long[] {start, (start + stable) / 2, stable};
    }

    /// Describes the snapshots after the log start offset. The others are obsolete, and Kafka
    /// deletes them when it opens a log.
    private List<String> snapshots(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            List<Path> snapshots =
                    files.filter(file -> file.toString().endsWith(".snapshot")).sorted().toList();
            var facts = new ArrayList<String>();
            for (Path file : snapshots) {
                long offset = Long.parseLong(file.getFileName().toString().substring(0, 20));
                if (offset <= log.logStartOffset()) {
                    continue;
                }
                // Kafka keeps only the last entry of a producer, which is the only one that it
                // writes.
                Map<Long, String> producers = new TreeMap<>();
                for (var entry : ProducerStateManager.readSnapshot(file.toFile())) {
                    producers.put(entry.producerId(), entry.toString());
                }
                facts.add(file.getFileName() + " " + producers);
            }
            return facts;
        }
    }

    private String describeTrace() {
        return String.join("\n", trace.subList(Math.max(0, trace.size() - 40), trace.size()))
                + "\nguards "
                + Arrays.toString(guards.keySet().toArray());
    }
}

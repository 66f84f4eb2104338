package dev.odradek.broker.metrics.lag;

import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Compression;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Runs overlapping lookups while logs change and leaders freeze, fail and throttle.
class ConsumerLagsScheduleTest {
    static final NamedInvariant LAG_IS_TRUE = NamedInvariant.of("LagIsTrue");
    static final NamedInvariant OTHERS_UNAFFECTED = NamedInvariant.of("OthersUnaffected");
    static final NamedInvariant NO_REPEATED_READ = NamedInvariant.of("NoRepeatedRead");
    static final NamedInvariant IDLE_WITHOUT_LOOKUPS = NamedInvariant.of("IdleWithoutLookups");

    private static final int LEADERS = 3;

    @Test
    void reportsOnlyTrueLag() {
        Seeds.forEach(100, ConsumerLagsScheduleTest::run);
    }

    @Test
    void detectsOversizedRead() {
        var cluster = new ModelCluster(new Random(1));
        ModelLog log = cluster.add(0);
        var source = ReadSource.of(log.route(), log.range(), 0);
        var read = new RecordRead(log.route(), List.of(0L), UnreadRecordSearch.READ_BYTES_MAX + 1);

        ModelCluster.READS_BOUNDED.assertViolatedBy(
                () -> cluster.read(source, List.of(read), _ -> {}));
    }

    static void run(long seed) {
        new Run(new Random(seed)).run();
    }

    /// The values that were true for a position at some time during a lookup.
    private static final class Truth {
        final Set<Long> ends = new HashSet<>();
        final Set<Long> timestampsMs = new HashSet<>();
        long firstUnreadMax;

        /// A lookup gets the last stable offset once. If a transaction is aborted after that, one
        /// read can skip its first records, and the next can take a later one for still open. The
        /// age of that record lies between the true ones before and after the abort.
        long lastStableMin = Long.MAX_VALUE;

        void observe(ModelLog log, long offset, long nowMs) {
            ends.add(log.end());
            lastStableMin = Math.min(lastStableMin, log.lastStable());
            for (ModelLog.Entry entry : log.entries) {
                if (entry.offset < Math.max(offset, log.start)) {
                    continue;
                }
                boolean isUnread = !entry.isAborted && !entry.isRemoved();
                // The two documented cases in which a record counts although it will not be read.
                boolean mayCount =
                        entry.isAborted
                                ? Exemption.ABORTED_DURING_LAG_LOOKUP.appliesIf(
                                        entry.offset >= lastStableMin)
                                : Exemption.RECENTLY_COMPACTED_RECORD.appliesIf(
                                        nowMs
                                                        - 2 * UnreadRecordSearch.RECHECK_MS_MAX
                                                        - ConsumerLags.WAIT_MS
                                                <= entry.removedMs);
                if (isUnread || mayCount) {
                    timestampsMs.add(entry.timestampMs);
                }
                if (isUnread) {
                    firstUnreadMax = Math.max(firstUnreadMax, entry.offset);
                    return;
                }
            }
            firstUnreadMax = Long.MAX_VALUE;
        }

        boolean allows(long offset, Lag lag, long wallMs) {
            Long end = lag.endOffset();
            Long ms = lag.ms();
            if (end == null) {
                return lag.equals(Lag.UNKNOWN);
            }
            return ends.contains(end)
                    && Objects.equals(lag.records(), Math.max(0, end - offset))
                    && (ms == null
                            || (ms == 0
                                    ? firstUnreadMax >= end
                                    : timestampsMs.contains(wallMs - ms)));
        }
    }

    private static final class Run {
        private final Random random;
        private final ModelCluster cluster;
        private final List<ModelLog> logs = new ArrayList<>();
        private final List<Position> positions = new ArrayList<>();
        private final List<Runnable> observers = new ArrayList<>();
        private final List<CompletableFuture<?>> checks = new ArrayList<>();

        /// Every record has its own timestamp in the past, so that an age identifies it.
        private long nextTimestampMs = 1_000;

        Run(Random random) {
            this.random = random;
            this.cluster = new ModelCluster(random);
            for (int i = 0; i < 5; i++) {
                ModelLog log = cluster.add(random.nextInt(LEADERS));
                log.isCompacted = random.nextInt(3) == 0;
                logs.add(log);
                for (int group = 0; group < 4; group++) {
                    positions.add(new Position(log.id, 0));
                }
            }
        }

        void run() {
            for (int step = 0; step < 400; step++) {
                step();
                observers.forEach(Runnable::run);
                cluster.tasks.runForMs(
                        random.nextInt(10) > 0 ? random.nextInt(3) : random.nextInt(20_000));
            }
            checkRecovery();
            for (CompletableFuture<?> check : checks) {
                ViolationException.check(
                        check.isDone(), ModelCluster.LOOKUP_ENDS_IN_TIME, "a lookup has no result");
                check.join();
            }
        }

        private void step() {
            ModelLog log = logs.get(random.nextInt(logs.size()));
            int source = random.nextInt(ModelCluster.DISK, LEADERS);
            switch (random.nextInt(20)) {
                case 0, 1 -> append(log, ModelLog.NO_PRODUCER);
                case 2, 3, 4 -> append(log, random.nextInt(3));
                case 5, 6, 7, 8 -> log.end(random.nextInt(3), random.nextBoolean());
                case 9 -> removeRecords(log);
                case 10 -> elect(log);
                case 11 -> {
                    cluster.failurePercent = random.nextBoolean() ? 0 : 20;
                    cluster.throttleMs = random.nextInt(8) == 0 ? 500 : 0;
                    cluster.freeze(source);
                }
                case 12, 13 -> cluster.thaw(source);
                case 14, 15 -> {
                    int index = random.nextInt(positions.size());
                    TopicPartition id = positions.get(index).partition();
                    positions.set(
                            index, new Position(id, random.nextLong(cluster.log(id).end() + 2)));
                }
                default -> startLookup();
            }
        }

        private void append(ModelLog log, long producerId) {
            log.compression = random.nextBoolean() ? Compression.NONE : Compression.LZ4;
            log.valueBytes = random.nextInt(4) == 0 ? 2_000 : 10;
            log.append(
                    producerId,
                    LongStream.generate(() -> nextTimestampMs++)
                            .limit(random.nextInt(1, 4))
                            .toArray());
        }

        private void removeRecords(ModelLog log) {
            long offset = random.nextLong(log.lastStable() + 1);
            if (log.isCompacted) {
                for (long each = offset; each < Math.min(offset + 4, log.lastStable()); each++) {
                    log.compact(each, cluster.clock.monotonicMs());
                }
            } else if (random.nextBoolean()) {
                log.start = Math.max(log.start, offset);
            } else {
                log.localStart = Math.max(log.localStart, offset);
            }
        }

        private void elect(ModelLog log) {
            log.epoch++;
            log.leader = random.nextInt(8) == 0 ? -1 : random.nextInt(LEADERS);
            log.directory = random.nextInt(3) == 0 ? Path.of("data") : null;
            if (random.nextInt(4) == 0) {
                log.clear();
                if (random.nextBoolean()) {
                    log.topicId = new Uuid(2, random.nextLong());
                    log.epoch = 0;
                }
            }
        }

        private void startLookup() {
            List<Position> asked = List.copyOf(positions);
            List<Truth> truths = Stream.generate(Truth::new).limit(asked.size()).toList();
            Runnable observer =
                    () -> {
                        for (int i = 0; i < asked.size(); i++) {
                            Position position = asked.get(i);
                            truths.get(i)
                                    .observe(
                                            cluster.log(position.partition()),
                                            position.offset(),
                                            cluster.clock.monotonicMs());
                        }
                    };
            observers.add(observer);
            checks.add(
                    cluster.lags
                            .lookUp(asked)
                            .thenAccept(lags -> {
                                observers.remove(observer);
                                for (int i = 0; i < asked.size(); i++) {
                                    ViolationException.check(
                                            truths.get(i)
                                                    .allows(
                                                            asked.get(i).offset(),
                                                            lags.get(i),
                                                            cluster.clock.wallMs()),
                                            LAG_IS_TRUE,
                                            "%s has %s",
                                            asked.get(i),
                                            lags.get(i));
                                }
                            }));
        }

        /// Ends all faults except that leader 0 is frozen.
        private void checkRecovery() {
            cluster.failurePercent = 0;
            cluster.throttleMs = 0;
            IntStream.range(ModelCluster.DISK, LEADERS).forEach(cluster::thaw);
            cluster.freeze(0);
            for (int i = 0; i < 2; i++) {
                cluster.tasks.runForMs(61_000);
                startLookup();
                observers.forEach(Runnable::run);
            }
            cluster.tasks.runForMs(2 * ConsumerLags.WAIT_MS);

            long reads = cluster.uncompactedReads;
            long startMs = cluster.clock.monotonicMs();
            List<Lag> lags = cluster.lookUp(positions);
            long elapsedMs = cluster.clock.monotonicMs() - startMs;
            ViolationException.check(
                    cluster.uncompactedReads == reads,
                    NO_REPEATED_READ,
                    "unchanged logs were read");
            for (int i = 0; i < positions.size(); i++) {
                ViolationException.check(
                        elapsedMs < 10
                                && (cluster.log(positions.get(i).partition()).leader <= 0
                                        || lags.get(i).ms() != null),
                        OTHERS_UNAFFECTED,
                        "%s has %s after %d ms",
                        positions.get(i),
                        lags.get(i),
                        elapsedMs);
            }

            cluster.thaw(0);
            cluster.tasks.runForMs(2 * RecordSearches.IDLE_MS_MAX);
            long steps = cluster.tasks.steps();
            cluster.tasks.runForMs(2 * RecordSearches.IDLE_MS_MAX);
            ViolationException.check(
                    cluster.tasks.steps() == steps && cluster.lags.cachedSearches() == 0,
                    IDLE_WITHOUT_LOOKUPS,
                    "tasks or cached searches remain");
        }
    }
}

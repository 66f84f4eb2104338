package dev.odradek.log.node;

import static dev.odradek.log.node.LogInvariant.ABORTED_TRANSACTIONS_MATCH;
import static dev.odradek.log.node.LogInvariant.COMPACTION_CORRECT;
import static dev.odradek.log.node.LogInvariant.CONTENT_MATCHES;
import static dev.odradek.log.node.LogInvariant.EPOCHS_MATCH;
import static dev.odradek.log.node.LogInvariant.FLUSHED_LOG_KEPT;
import static dev.odradek.log.node.LogInvariant.LOOKUPS_MATCH;
import static dev.odradek.log.node.LogInvariant.PRODUCERS_MATCH;
import static dev.odradek.log.node.LogInvariant.RECOVERY_REPEATABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.ActiveProducer;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.EndTxnMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A random schedule of operations on one log, generated from a seed: appends, rolls, flushes,
/// truncations and deletions, with process crashes, power losses and disk failures at any call.
/// After each startup, the log is compared with [LogModel].
@SuppressWarnings("NullAway.Init") // the log is set once the node has started
final class LogSchedule implements DiskSchedule {
    private static final int STEPS_MIN = 20;
    private static final int STEPS_EXTRA_MAX = 60;
    private static final long[] PLAIN_PRODUCERS = {-1, -1, 1, 2, 3};
    private static final long[] TRANSACTIONAL_PRODUCERS = {11, 12};
    private static final int KEYS = 6;

    private final SplittableRandom random;
    private final LogConfig config;

    private final SimulatedNode node;
    private final SimDisk disk;
    private final LogModel model;
    private final boolean crashesInCleaner;
    private final boolean appendsBeforeCleaning;
    private PartitionLog log;
    // Whether a fault was injected since the node last started, and whether it targets a sync.
    private boolean faulty;
    private boolean syncFails;
    private boolean failed;
    // Whether a deletion or creation of the log is in progress.
    private boolean mayBeMissing;
    // Whether the log and its topic ID are durable, so that they survive a power loss.
    private boolean logIsDurable;
    private int topicsCreated;
    private int batchesCreated;

    LogSchedule(long seed) {
        this(seed, false);
    }

    /// Returns a schedule whose log is compacted, and whose node often crashes while it is cleaned,
    /// on a file system that reorders metadata.
    static LogSchedule crashingInCleaner(long seed) {
        return new LogSchedule(seed, true);
    }

    private LogSchedule(long seed, boolean crashesInCleaner) {
        this.crashesInCleaner = crashesInCleaner;
        // Some planted bugs need these appends, and `SWAP_NOT_SYNCED` is too rare with them.
        appendsBeforeCleaning = seed % 2 == 0;
        random = new SplittableRandom(seed);
        // Only one run in four reorders metadata, because most bugs show up with an ordered
        // journal, as on ext4.
        MetadataOrder order =
                crashesInCleaner || random.nextInt(4) == 0
                        ? MetadataOrder.ANY
                        : MetadataOrder.JOURNALLED;
        int segmentBytes = 700 + random.nextInt(3000);
        int indexIntervalBytes = random.nextInt(600);
        int indexBytes = 36 + random.nextInt(200);
        long flushMessages = random.nextInt(5) == 0 ? 1 : Long.MAX_VALUE;
        long fileDeleteDelayMs = random.nextInt(3) * 5_000L;
        long retentionBytes = random.nextInt(3) == 0 ? segmentBytes * random.nextInt(1, 4) : -1;
        long retentionMs = random.nextInt(4) == 0 ? 20_000 : -1;
        // Cleanup policy: 0 is compact, 1 is compact and delete, and all others are delete.
        int policy = random.nextInt(crashesInCleaner ? 2 : 5);
        long lagMinMs = random.nextInt(3) == 0 ? 3_000 : 0;
        long deleteRetentionMs = random.nextInt(3) * 4_000L;
        var segments =
                new SegmentConfig(
                        segmentBytes,
                        SegmentConfig.DEFAULTS.segmentMs(),
                        0,
                        indexBytes,
                        indexIntervalBytes,
                        false);
        var retention =
                new RetentionConfig(policy > 0, retentionMs, retentionBytes, fileDeleteDelayMs);
        var compaction =
                new CompactionConfig(policy < 2, deleteRetentionMs, lagMinMs, Long.MAX_VALUE, 0);
        config =
                LogConfig.defaults()
                        .with(segments)
                        .with(new FlushConfig(flushMessages, Long.MAX_VALUE))
                        .with(retention)
                        .with(compaction);
        model = new LogModel(compaction.enabled(), deleteRetentionMs);
        node = new SimulatedNode(random.split(), order, config);
        disk = node.disk;
    }

    @Override
    public SimDisk disk() {
        return disk;
    }

    @Override
    public void run() {
        node.createDirectory();
        mayBeMissing = true;
        start(false);
        int steps = STEPS_MIN + random.nextInt(STEPS_EXTRA_MAX);
        for (int i = 0; i < steps; i++) {
            step();
        }
        restart(true);
        checkAll();
        for (int i = 0; i < 3; i++) {
            attempt("append at the end", this::append);
        }
        checkContent();
    }

    // --- Steps -----------------------------------------------------------------------------------

    interface Action {
        void run() throws Exception;
    }

    private void step() {
        if (config.compaction().enabled() && random.nextInt(8) == 0) {
            if (crashesInCleaner) {
                attempt("commit", this::raiseHighWatermark);
                attempt("roll", () -> log.roll());
                // These supersede the last batches of their producers, but are not durable yet.
                int appends = appendsBeforeCleaning ? random.nextInt(4) : 0;
                for (int i = 0; i < appends; i++) {
                    attempt("append", this::append);
                }
                disk.crashIn(1 + random.nextInt(120));
            }
            attempt("clean", this::clean);
        }
        switch (random.nextInt(64)) {
            case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17 ->
                    attempt("append", this::append);
            case 18, 19, 20 -> attempt("replicate", this::replicate);
            case 21, 22, 23 -> attempt("end transaction", this::endTransaction);
            case 24, 25, 26 -> attempt("roll", () -> log.roll());
            case 27, 28, 29 -> attempt("flush", this::flush);
            case 30, 31 -> attempt("one task", () -> node.tasks.runOne());
            case 32, 33 -> attempt("all tasks", () -> node.tasks.runDue());
            case 34 -> attempt("time", () -> node.tasks.runForMs(random.nextInt(12_000)));
            case 35, 36, 37, 38 -> attempt("high watermark", this::raiseHighWatermark);
            case 39, 40 -> attempt("delete records", this::deleteRecords);
            case 41, 42, 43 -> attempt("retention", this::applyRetention);
            case 44, 45 ->
                    attempt(
                            "checkpoint",
                            () -> AllCheckpoints.of(node.directories).writeRecoveryPoints());
            case 46 -> attempt("checkpoint starts", this::checkpointStarts);
            case 47 -> attempt("checkpoint high watermarks", this::checkpointHighWatermarks);
            case 48 -> attempt("new epoch", this::assignEpoch);
            case 49, 50, 51 -> attempt("truncate", this::truncate);
            case 52 -> attempt("truncate fully", this::truncateFully);
            case 53 -> attempt("retry", () -> PRODUCERS_MATCH.check(this::retry));
            case 54, 55 -> attempt("look", this::checkLookups);
            case 56 -> attempt("stop", this::stopCleanly);
            case 57 -> restart(false);
            case 58, 59 -> restart(true);
            case 60, 61 -> disk.crashIn(1 + random.nextInt(40));
            case 62 -> injectFault();
            case 63 -> {
                if (random.nextInt(4) == 0) {
                    attempt("drop", this::drop);
                }
            }
            default -> throw new AssertionError();
        }
    }

    /// Runs an action that may crash, and restarts the node if it does.
    private void attempt(String what, Action action) {
        disk.note("--- " + what);
        try {
            action.run();
            if (log.failure() == null) {
                logIsDurable |= log.recoveryPoint() > 0;
                if (log.recoveryPoint() > model.start()) {
                    model.markDurable(log.recoveryPoint());
                }
                if (random.nextInt(6) == 0) {
                    checkContent();
                }
            }
        } catch (NodeCrashed e) {
            disk.note("crashed");
        } catch (LogFailureException | LogDirectoryException e) {
            if (!faulty) {
                throw new AssertionError(what + " failed on a healthy disk", e);
            }
            disk.note("failed");
            failed = true;
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(what, e);
        }
        if (disk.isCrashed()) {
            restart(random.nextInt(3) > 0);
        } else if (failed || log.failure() != null) {
            assertThat(faulty).as("a fault was injected before %s", log.failure()).isTrue();
            restart(random.nextBoolean());
        }
    }

    private void append() {
        boolean transactional = random.nextInt(4) == 0;
        appendAsLeader(List.of(nextBatch(model.end(), model.leaderEpoch(), transactional, null)));
    }

    private void appendAsLeader(List<ModelBatch> batches) {
        model.appends(batches);
        AppendOrigin origin =
                batches.getFirst().marker() == null
                        ? AppendOrigin.CLIENT
                        : AppendOrigin.COORDINATOR;
        AppendOutcome outcome =
                log.appendAsLeader(batches.getFirst().bytes(), model.leaderEpoch(), origin);
        appended(batches, outcome);
    }

    private void appended(List<ModelBatch> batches, AppendOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        AppendOutcome.Appended.class,
                        done -> {
                            assertThat(done.baseOffset())
                                    .isEqualTo(batches.getFirst().baseOffset());
                            assertThat(done.lastOffset()).isEqualTo(model.end() - 1);
                        });
        model.done();
        if (config.flush().messages() == 1) {
            model.markDurable(log.committableOffset());
            logIsDurable |= log.committableOffset() > 0;
        }
    }

    private void replicate() {
        var batches = new ArrayList<ModelBatch>();
        long offset = model.end();
        int epoch = model.leaderEpoch();
        for (int i = random.nextInt(3); i >= 0; i--) {
            epoch += random.nextInt(4) == 0 ? 1 : 0;
            ModelBatch batch = nextBatch(offset, epoch, random.nextInt(3) == 0, batches);
            batches.add(batch);
            offset = batch.nextOffset();
        }
        ByteBuf bytes = Unpooled.buffer();
        batches.forEach(batch -> bytes.writeBytes(batch.bytes()));
        if (bytes.readableBytes() <= config.segments().segmentBytes()) {
            model.appends(batches);
            appended(batches, log.appendAsFollower(bytes));
        }
    }

    /// @param before the preceding batches of the same append
    private ModelBatch nextBatch(
            long offset, int epoch, boolean transactional, @Nullable List<ModelBatch> before) {
        long[] ids = transactional ? TRANSACTIONAL_PRODUCERS : PLAIN_PRODUCERS;
        long id = ids[random.nextInt(ids.length)];
        int producerEpoch = -1;
        int sequence = -1;
        if (id >= 0) {
            var all = new ArrayList<>(model.history());
            if (before != null) {
                all.addAll(before);
            }
            ModelProducers.Producer known = new ModelProducers(all).byId.get(id);
            producerEpoch = known == null ? 0 : known.epoch;
            sequence = known == null ? 0 : known.lastSequence + 1;
            if (known != null
                    && known.lastBatch != null
                    && known.lastBatch.lastOffset() < model.end()
                    && isForgotten(known.lastBatch.lastOffset())) {
                sequence = rememberedSequence(known) + 1;
            }
            // If only a marker remains of a producer epoch, its last sequence is unknown, so bump
            // the epoch.
            boolean forgotten =
                    known != null
                            && known.lastBatch != null
                            && known.lastBatch.baseOffset() < model.startReached();
            if (known != null
                    && known.transactionFirstOffset < 0
                    && (forgotten || random.nextInt(12) == 0)) {
                producerEpoch++;
                sequence = 0;
            }
        }
        int count = 1 + random.nextInt(3);
        var records = new ArrayList<ModelBatch.Entry>();
        long maxTimestamp = -1;
        batchesCreated++;
        for (int i = 0; i < count; i++) {
            long timestamp = node.clock.wallMs() - 5_000 + random.nextInt(10_000);
            maxTimestamp = Math.max(maxTimestamp, timestamp);
            String value = "v" + batchesCreated + "." + i + "x".repeat(random.nextInt(60));
            if (config.compaction().enabled()) {
                boolean tombstone = random.nextInt(5) == 0;
                String key = "k" + random.nextInt(KEYS);
                records.add(
                        new ModelBatch.Entry(offset + i, timestamp, key, tombstone ? null : value));
            } else {
                records.add(new ModelBatch.Entry(offset + i, timestamp, null, value));
            }
        }
        return new ModelBatch(
                offset,
                offset + count - 1,
                epoch,
                id,
                producerEpoch,
                sequence,
                transactional,
                false,
                null,
                maxTimestamp,
                records);
    }

    private void endTransaction() {
        for (ModelProducers.Producer producer : model.producers().byId.values()) {
            if (producer.transactionFirstOffset >= 0) {
                var marker =
                        new EndTxnMarker(
                                random.nextBoolean(),
                                Math.max(0, producer.coordinatorEpoch) + random.nextInt(2));
                long nowMs = node.clock.wallMs();
                appendAsLeader(
                        List.of(
                                new ModelBatch(
                                        model.end(),
                                        model.end(),
                                        model.leaderEpoch(),
                                        producer.id,
                                        producer.epoch,
                                        -1,
                                        true,
                                        true,
                                        marker,
                                        nowMs,
                                        List.of(
                                                new ModelBatch.Entry(
                                                        model.end(), nowMs, null, null)))));
                return;
            }
        }
    }

    private void flush() {
        log.maintenance().flush();
        model.markDurable(model.end());
        logIsDurable = true;
    }

    private void raiseHighWatermark() {
        long offset = model.start() + random.nextInt((int) (model.end() - model.start()) + 1);
        log.highWatermark(offset);
        model.raisesHighWatermark(offset);
    }

    private void deleteRecords() {
        long span = model.highWatermark() - model.start();
        long offset = model.start() + random.nextInt((int) span + 1);
        model.deletesBefore(offset);
        assertThat(log.deleteRecordsBefore(offset)).isEqualTo(ErrorCode.NONE);
        model.startsAt(offset);
        model.done();
    }

    private void applyRetention() {
        model.deletesBefore(model.highWatermark());
        log.maintenance().applyRetention();
        assertThat(log.logStartOffset())
                .as("log start offset after retention")
                .isBetween(model.start(), model.highWatermark());
        model.startsAt(log.logStartOffset());
        model.done();
    }

    private void clean() throws IOException {
        var cleaner = node.directories.cleaner();
        // Start no cleaner threads, because the calling thread cleans.
        long tableBytes = random.nextInt(3) == 0 ? 100 + random.nextInt(200) : 1_000_000;
        cleaner.start(
                new CleanerLimits(true, 0, tableBytes, 0.9, 16 * 1024, Double.MAX_VALUE, 15_000));
        long activeFrom = log.activeSegmentBaseOffset();
        model.cleans(Math.min(log.lastStableOffset(), activeFrom), node.clock.wallMs());
        int cleanings = 0;
        while (cleanings < 5 && cleaner.cleanOne()) {
            cleanings++;
        }
        if (log.failure() == null) {
            String problem = model.cleaned(content());
            COMPACTION_CORRECT.check(
                    problem == null, "%s after %d cleanings %s", log, cleanings, problem);
            checkCleanedOffset();
        }
    }

    private void checkCleanedOffset() throws IOException {
        Long cleanedUpTo =
                OffsetCheckpoint.CLEANER
                        .read(node.mount, SimulatedNode.DIRECTORY)
                        .get(SimulatedNode.ORDERS);
        if (cleanedUpTo != null) {
            // Deleted records were no longer cleaned, and a crash may have brought them back.
            String dirty =
                    ModelCleaning.findDuplicateKey(model.startReached(), cleanedUpTo, content());
            COMPACTION_CORRECT.check(dirty == null, "%s", dirty);
        }
    }

    private void checkpointStarts() {
        AllCheckpoints.of(node.directories).writeLogStarts();
        model.checkpointedStart();
    }

    private void checkpointHighWatermarks() {
        model.checkpointsHighWatermark();
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        model.checkpointedHighWatermark();
    }

    private void assignEpoch() {

        model.leaderEpoch(model.leaderEpoch() + 1);
        log.assignEpoch(model.leaderEpoch(), model.end());
    }

    /// Truncates like a follower: to a batch boundary, and usually not below the high watermark.
    private void truncate() {
        long lowest =
                switch (random.nextInt(8)) {
                    case 0 -> 0;
                    case 1 -> model.start();
                    default -> model.highWatermark();
                };
        var targets = new ArrayList<Long>();
        targets.add(model.end());
        for (ModelBatch batch : model.batches()) {
            if (batch.baseOffset() >= lowest) {
                targets.add(batch.baseOffset());
            }
        }
        long target = targets.get(random.nextInt(targets.size()));
        if (target == model.end()) {
            log.truncateTo(target);
            return;
        }
        model.observeSegments(log.firstSegmentBaseOffset(), node.storedLastOffsets());
        if (target < log.firstSegmentBaseOffset()) {
            model.restartsAt(target);
        } else {
            model.truncatesTo(target);
        }
        assertThat(log.truncateTo(target)).isTrue();
        model.done();
        if (target % 3 == 0 && !log.epochs().isEmpty()) {
            // The new leader has more records of the last common epoch.
            model.leaderEpoch(log.epochs().latestEpoch());
        }
    }

    private void truncateFully() {
        if (random.nextInt(3) == 0) {
            long offset = random.nextLong(model.end() + 50);
            model.observeSegments(log.firstSegmentBaseOffset(), node.storedLastOffsets());
            model.restartsAt(offset);
            log.truncateFullyAndStartAt(offset);
            model.done();
        }
    }

    private void retry() {
        for (ModelProducers.Producer producer : model.producers().byId.values()) {
            ModelBatch last = producer.lastBatch;
            if (last != null
                    && last.baseOffset() >= model.startReached()
                    && !isForgotten(last.lastOffset())) {
                AppendOutcome outcome =
                        log.appendAsLeader(last.bytes(), model.leaderEpoch(), AppendOrigin.CLIENT);
                if (last.transactional() && producer.transactionFirstOffset < 0) {
                    assertThat(outcome)
                            .as("a retry of %s after the end of its transaction", last)
                            .isInstanceOfSatisfying(
                                    AppendOutcome.Rejected.class,
                                    rejected ->
                                            assertThat(rejected.error())
                                                    .isIn(
                                                            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                                                            ErrorCode.INVALID_TXN_STATE));
                    continue;
                }
                assertThat(outcome)
                        .as("a retry of %s", last)
                        .isInstanceOfSatisfying(
                                AppendOutcome.Duplicate.class,
                                original -> {
                                    assertThat(original.baseOffset()).isEqualTo(last.baseOffset());
                                    assertThat(original.lastOffset()).isEqualTo(last.lastOffset());
                                });
            }
        }
    }

    private void drop() {
        mayBeMissing = true;
        node.directories.delete(SimulatedNode.ORDERS);
        model.dropped();
        create();
    }

    private void create() {
        mayBeMissing = true;
        logIsDurable = false;
        topicsCreated++;
        log = node.directories.create(SimulatedNode.ORDERS, new Uuid(7, topicsCreated), config);
        mayBeMissing = false;
    }

    private void injectFault() {
        DiskCall[] calls = {DiskCall.WRITE, DiskCall.WRITE, DiskCall.FORCE, DiskCall.TRUNCATE};
        DiskCall call = calls[random.nextInt(calls.length)];
        boolean full = call == DiskCall.WRITE && random.nextBoolean();
        faulty = true;
        syncFails |= call == DiskCall.FORCE;
        if (full && random.nextBoolean()) {
            disk.capacityBytes(disk.usedBytes() + random.nextInt(2_000));
        } else {
            disk.fail(
                    call,
                    _ -> true,
                    1 + random.nextInt(5),
                    full ? DiskError.NO_SPACE : DiskError.INPUT_OUTPUT);
        }
    }

    // --- Shutdown and startup --------------------------------------------------------------------

    private void stopCleanly() {
        int epoch = random.nextInt(1000);
        model.checkpointsHighWatermark();
        node.directories.close(epoch);
        boolean clean = !faulty;
        if (clean) {
            logIsDurable = true;
            model.markDurable(model.end());
            model.checkpointedHighWatermark();
            model.checkpointedStart();
        }
        boolean cut = syncFails || random.nextBoolean();
        end(cut);
        start(cut);
        if (clean) {
            assertThat(node.directories.previousBrokerEpoch())
                    .as("broker epoch of the clean shutdown")
                    .isIn((long) epoch, -1L);
            if (random.nextInt(3) == 0
                    && !Exemption.TRUNCATED_INTO_GAP.appliesIf(model.endsInGap())) {
                RECOVERY_REPEATABLE.check(this::checkManifest);
            }
        }
    }

    /// Checks that a startup from the manifest of a clean shutdown yields the same state as one
    /// that opens every file.
    private void checkManifest() {
        String resumed = loadedState();
        node.directories.close(0);
        end(false);
        disk.note("=== without a manifest");
        try {
            disk.mount().delete(SimulatedNode.DIRECTORY.resolve(".odradek-manifest"));
        } catch (java.io.IOException e) {
            throw new AssertionError(e);
        }
        log = Objects.requireNonNull(node.boot(), "the log after a clean shutdown");
        String loaded = loadedState();
        // A log without epochs is scanned, which also finds the producers of its deleted records.
        if (Exemption.STATE_OF_DELETED_RECORDS.appliesIf(
                model.start() == model.end() && resumed.contains("producers []"))) {
            loaded = loaded.replace("producers " + log.activeProducers(), "producers []");
        }
        assertThat(loaded).as("state loaded without the manifest").isEqualTo(resumed);
        model.checkpointedHighWatermark();
        model.checkpointedStart();
    }

    private String loadedState() {
        try {
            return ManifestTest.facts(log) + ", " + log.recoveryPoint() + ", " + content();
        } catch (java.io.IOException e) {
            throw new AssertionError(e);
        }
    }

    private void restart(boolean cutPower) {
        // After a failed sync, only a reboot reveals what is on the device.
        boolean cut = cutPower || syncFails;
        end(cut);
        long recoveryPoint = checkpointedRecoveryPoint();
        start(cut);
        if (random.nextInt(3) == 0) {
            RECOVERY_REPEATABLE.check(() -> checkSecondRecovery(recoveryPoint));
        }
    }

    private long checkpointedRecoveryPoint() {
        try {
            return OffsetCheckpoint.RECOVERY_POINT
                    .readWithJournal(disk.mount(), SimulatedNode.DIRECTORY)
                    .getOrDefault(SimulatedNode.ORDERS, 0L);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void end(boolean cutPower) {
        disk.capacityBytes(Long.MAX_VALUE);
        if (cutPower) {
            disk.cutPower();
        } else {
            disk.kill();
        }
        faulty = false;
        syncFails = false;
        failed = false;
    }

    /// Starts the node, retrying after each crash during startup, and checks the recovered state.
    private void start(boolean afterPowerCut) {
        boolean powerCut = afterPowerCut;
        for (int attempt = 0; ; attempt++) {
            disk.note("=== start");
            if (attempt < 3 && random.nextInt(5) == 0) {
                disk.crashIn(1 + random.nextInt(120));
            }
            try {
                PartitionLog found = node.boot();
                disk.cancelCrash();
                if (found == null || !matchesTopicId(found)) {
                    FLUSHED_LOG_KEPT.check(
                            mayBeMissing || (powerCut && !logIsDurable), "the log is lost");
                    if (found != null) {
                        node.directories.markStray(SimulatedNode.ORDERS);
                    }
                    model.dropped();
                    create();
                } else {
                    log = found;
                    mayBeMissing = false;
                    logIsDurable |= powerCut;
                    checkRecovered(powerCut);
                }
                return;
            } catch (NodeCrashed e) {
                boolean cut = random.nextBoolean();
                powerCut |= cut;
                end(cut);
            }
        }
    }

    /// Matches the topic ID as the broker does: an empty log may lose its topic ID in a crash right
    /// after its creation.
    private boolean matchesTopicId(PartitionLog found) {
        var topicId = new Uuid(7, topicsCreated);
        boolean blank = found.topicId().equals(Uuid.ZERO) && found.logEndOffset() == 0;
        return blank ? found.assignTopicId(topicId) : found.topicId().equals(topicId);
    }

    private void checkRecovered(boolean powerCut) {
        model.recovered(content(), log.offsets(), powerCut, log.recoveryPoint());
        checkAll();
        try {
            checkCleanedOffset();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// @param recoveryPoint the recovery point from which the first recovery started
    private void checkSecondRecovery(long recoveryPoint) {
        List<ModelBatch> batches = content();
        String offsets = startEndAndHighWatermark();
        List<ActiveProducer> producers = log.activeProducers();
        var epochs = epochs();
        boolean cut = logIsDurable && model.isSettled() && random.nextBoolean();
        end(cut);
        disk.note("=== second recovery");
        log = Objects.requireNonNull(node.boot(), "the log after a second recovery");
        assertThat(content()).as("content after a second recovery").isEqualTo(batches);
        assertThat(startEndAndHighWatermark())
                .as("offsets after a second recovery")
                .isEqualTo(offsets);
        PRODUCERS_MATCH.check(this::checkProducers);
        if (!cut) {
            // Only without a power loss, which may lose the only snapshot of producers whose
            // records were deleted.
            List<ActiveProducer> again = log.activeProducers();
            var kept = new ArrayList<>(producers);
            kept.removeIf(
                    each -> !again.contains(each) && isFromDeletedBatches(each, recoveryPoint));
            assertThat(again)
                    .as("producers after a second recovery")
                    .containsExactlyInAnyOrderElementsOf(kept);
        }
        assertThat(epochs()).as("epochs after a second recovery").isEqualTo(epochs);
    }

    /// Whether a recovery may know this producer only because it scanned deleted batches, which it
    /// does if its recovery point is below the log start offset.
    private boolean isFromDeletedBatches(ActiveProducer found, long recoveryPoint) {
        ModelProducers.Producer producer = model.producers().byId.get(found.producerId());
        return Exemption.STATE_OF_DELETED_RECORDS.appliesIf(
                producer != null
                        && Math.max(recoveryPoint, producer.lastOffset) < log.logStartOffset());
    }

    /// Omits the last stable offset: as in Kafka, a snapshot does not record that a transaction
    /// marker was not yet replicated.
    private String startEndAndHighWatermark() {
        return log.logStartOffset() + ".." + log.logEndOffset() + ", " + log.highWatermark();
    }

    // --- Checks ----------------------------------------------------------------------------------

    private void checkAll() {
        checkContent();
        checkLookups();
    }

    private List<ModelBatch> content() {
        try {
            return ModelBatch.read(TestNode.readAll(log, log.logStartOffset(), ReadBound.LOG_END));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void checkContent() {
        CONTENT_MATCHES.check(this::checkRecords);
        EPOCHS_MATCH.check(this::checkEpochs);
        PRODUCERS_MATCH.check(this::checkProducers);
    }

    private void checkRecords() {
        assertThat(log.logStartOffset()).as("log start offset").isEqualTo(model.start());
        assertThat(log.logEndOffset()).as("log end offset").isEqualTo(model.end());
        assertThat(log.highWatermark()).as("high watermark").isEqualTo(model.highWatermark());
        List<ModelBatch> expected =
                model.batches().stream()
                        .filter(batch -> batch.nextOffset() > model.start())
                        .toList();
        assertThat(content()).as("content").isEqualTo(expected);
    }

    private void checkEpochs() {
        List<EpochEntry> epochs = epochs();
        assertThat(model.matchesEpochs(epochs))
                .as("leader epochs %s, from the batches %s", epochs, model.epochs(model.start()))
                .isTrue();
    }

    /// Returns the leader epochs, except for a last epoch without records.
    private List<EpochEntry> epochs() {
        return log.epochs().entries().stream()
                .filter(entry -> entry.startOffset() < log.logEndOffset())
                .toList();
    }

    private void checkProducers() {
        var expected = model.producers().byId;
        // Replaying a cleaned log yields less producer state than a snapshot taken before the
        // cleaning.
        var left = model.producersOfRemainingBatches().byId;
        var seen = new TreeSet<Long>();
        for (ActiveProducer found : log.activeProducers()) {
            seen.add(found.producerId());
            ModelProducers.Producer producer = expected.get(found.producerId());
            assertThat(producer).as("the producer of %s", found).isNotNull();
            if (producer == null) {
                continue;
            }
            ModelProducers.Producer now = left.getOrDefault(found.producerId(), producer);
            if (isForgotten(producer.lastOffset)) {
                continue;
            }
            assertThat((int) found.epoch()).as("epoch: %s", found).isIn(producer.epoch, now.epoch);
            assertThat(found.lastSequence())
                    .as("sequence: %s", found)
                    .isIn(producer.lastSequence, now.lastSequence, forgottenSequence(producer));
            var timestamps =
                    new ArrayList<>(List.of(producer.lastTimestampMs, now.lastTimestampMs));
            if (config.compaction().enabled() && producer.lastBatch instanceof ModelBatch last) {
                // The state may date from a replay between two cleanings of that batch.
                last.records().forEach(each -> timestamps.add(each.timestampMs()));
            }
            assertThat(found.lastTimestampMs()).as("timestamp: %s", found).isIn(timestamps);
            if (producer.lastMarkerOffset >= model.startReached()) {
                assertThat(found.coordinatorEpoch())
                        .as("coordinator epoch: %s", found)
                        .isIn(producer.coordinatorEpoch, now.coordinatorEpoch);
            }
            if (producer.transactionFirstOffset < 0
                    || producer.transactionFirstOffset >= model.startReached()) {
                assertThat(found.transactionFirstOffset())
                        .as("open transaction: %s", found)
                        .isIn(
                                producer.transactionFirstOffset,
                                remainingTransactionStart(producer, now));
            }
        }
        for (ModelProducers.Producer producer : expected.values()) {
            if (!isForgotten(producer.lastOffset)
                    && !Exemption.STATE_OF_DELETED_RECORDS.appliesIf(
                            producer.lastOffset < model.startReached())) {
                assertThat(seen).as("producers").contains(producer.id);
            }
        }
    }

    /// A truncation can reopen a transaction whose first batches the cleaner has removed.
    private long remainingTransactionStart(
            ModelProducers.Producer written, ModelProducers.Producer left) {
        long offset = written.transactionFirstOffset;
        return Exemption.PRODUCER_CLEANED_AND_TRUNCATED.appliesIf(
                        model.areProducersForgotten()
                                && offset >= 0
                                && offset < left.transactionFirstOffset)
                ? left.transactionFirstOffset
                : offset;
    }

    private int rememberedSequence(ModelProducers.Producer producer) {
        return log.activeProducers().stream()
                .filter(each -> each.producerId() == producer.id && each.epoch() == producer.epoch)
                .mapToInt(ActiveProducer::lastSequence)
                .findFirst()
                .orElse(-1);
    }

    /// Whether the log may have forgotten the producer whose last batch ends at this offset.
    private boolean isForgotten(long lastOffset) {
        return Exemption.PRODUCER_CLEANED_AND_TRUNCATED.appliesIf(
                model.areProducersForgotten() && model.isCleanedAway(lastOffset));
    }

    /// Returns the last sequence expected when only the marker of the producer's last transaction
    /// remains.
    private int forgottenSequence(ModelProducers.Producer producer) {
        ModelBatch last = producer.lastBatch;
        return last == null
                        || Exemption.STATE_OF_DELETED_RECORDS.appliesIf(
                                last.lastOffset() < model.startReached())
                ? -1
                : producer.lastSequence;
    }

    private void checkLookups() {
        for (int i = 0; i < 5 && model.start() < model.end(); i++) {
            LOOKUPS_MATCH.check(() -> checkOffset(random.nextLong(model.start(), model.end())));
            LOOKUPS_MATCH.check(
                    () -> checkTimestamp(node.clock.wallMs() - 15_000 + random.nextInt(21_000)));
        }
        ABORTED_TRANSACTIONS_MATCH.check(this::checkAborted);
    }

    private void checkOffset(long offset) {
        ModelBatch expected = null;
        for (ModelBatch batch : model.batches()) {
            if (expected == null && batch.lastOffset() >= offset) {
                expected = batch;
            }
        }
        LogSlice slice = (LogSlice) log.read(offset, 1, ReadBound.LOG_END, true);
        ByteBuf bytes = Unpooled.buffer();
        try {
            slice.readInto(bytes);
        } catch (IOException e) {
            throw new AssertionError(e);
        } finally {
            slice.release();
        }
        List<ModelBatch> found = ModelBatch.read(bytes);
        assertThat(found.isEmpty() ? null : found.getFirst())
                .as("lookup of offset %d", offset)
                .isEqualTo(expected);
    }

    private void checkTimestamp(long timestampMs) {
        String expected = "none";
        search:
        for (ModelBatch batch : model.batches()) {
            for (ModelBatch.Entry entry : batch.records()) {
                if (entry.offset() >= model.start() && entry.timestampMs() >= timestampMs) {
                    expected = entry.timestampMs() + " at " + entry.offset();
                    break search;
                }
            }
        }
        var found = log.offsetForTimestamp(timestampMs);
        assertThat(found == null ? "none" : found.timestampMs() + " at " + found.offset())
                .as("lookup of timestamp %d", timestampMs)
                .isEqualTo(expected);
    }

    /// Checks that a `read_committed` consumer reading from the log start offset receives every
    /// aborted transaction.
    private void checkAborted() {
        var reported = new TreeSet<String>();
        long next = model.start();
        long stable = log.lastStableOffset();
        while (next < stable) {
            LogSlice slice = (LogSlice) log.read(next, 400, ReadBound.LAST_STABLE, true);
            if (slice.isEmpty()) {
                slice.release();
                break;
            }
            ByteBuf bytes = Unpooled.buffer();
            try {
                slice.readInto(bytes);
            } catch (IOException e) {
                throw new AssertionError(e);
            } finally {
                slice.release();
            }
            slice.abortedTransactions()
                    .forEach(one -> reported.add(one.producerId() + " until " + one.lastOffset()));
            next = ModelBatch.read(bytes).getLast().nextOffset();
        }
        var possible = new TreeSet<String>();
        for (ModelProducers.Aborted aborted : model.producers().aborted) {
            possible.add(aborted.producerId() + " until " + aborted.markerOffset());
        }
        for (ModelProducers.Aborted aborted : model.producersOfRemainingBatches().aborted) {
            String text = aborted.producerId() + " until " + aborted.markerOffset();
            if (aborted.lastDataOffset() >= model.start() && aborted.markerOffset() < stable) {
                assertThat(reported).as("aborted transactions").contains(text);
            }
        }
        assertThat(possible).as("all aborted transactions").containsAll(reported);
    }
}

package dev.odradek.log.node;

import static dev.odradek.log.node.LogInvariant.FLUSHED_RECORDS_KEPT;
import static dev.odradek.log.node.LogInvariant.LOG_START_KEPT;
import static dev.odradek.log.node.LogInvariant.REMOTE_RECORDS_EXIST;
import static dev.odradek.log.node.LogInvariant.REMOTE_RECORDS_KEPT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.AppendOutcome;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogTiering;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.node.LogSchedule.Action;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.BitSet;
import java.util.Objects;
import java.util.SplittableRandom;

/// A random schedule for one replica of a tiered partition, generated from a seed. The replica
/// follows a [ModelLeader], copies segments, deletes them locally and restarts from remote storage,
/// with process crashes, power losses and disk failures at any call.
@SuppressWarnings("NullAway.Init") // the log is set once the node has started
final class TieredLogSchedule implements DiskSchedule {
    private static final int STEPS = 120;

    private final SplittableRandom random;
    private final LogConfig config;
    private final SimulatedNode node;
    private final SimDisk disk;
    private final ModelLeader leader;
    private final BitSet remoteOffsets = new BitSet();
    private PartitionLog log;
    private boolean faulty;
    // The highest log start offset that was requested, or that retention may have set.
    private long startAtMost;
    private long durableStart;
    private long durableEnd;
    // The offset at which the log diverges from the leader's, until it has been truncated there.
    private long divergesAt = Long.MAX_VALUE;

    TieredLogSchedule(long seed) {
        random = new SplittableRandom(seed);
        int segmentBytes = random.nextInt(500, 1500);
        long retentionBytes = random.nextInt(4) == 0 ? segmentBytes * 3L : -1;
        long localBytes = segmentBytes * random.nextLong(3);
        config =
                LogConfig.defaults()
                        .with(
                                SegmentConfig.DEFAULTS
                                        .withSegmentBytes(segmentBytes)
                                        .withIndexIntervalBytes(200))
                        .with(
                                new RetentionConfig(
                                        true, -1, retentionBytes, random.nextInt(2) * 5_000L))
                        .with(new TieringConfig(true, false, false, -1, localBytes, 0, -1));
        MetadataOrder order = random.nextBoolean() ? MetadataOrder.ANY : MetadataOrder.JOURNALLED;
        node = new SimulatedNode(random.split(), order, config.with(TieringConfig.UNKNOWN));
        disk = node.disk;
        leader = new ModelLeader(random.split());
    }

    @Override
    public SimDisk disk() {
        return disk;
    }

    @Override
    public void run() {
        node.createDirectory();
        node.boot();
        log = node.directories.create(SimulatedNode.ORDERS, new Uuid(7, 7), config);
        flush();
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        restart(true);
    }

    private void step() {
        if (random.nextInt(12) == 0) {
            disk.crashIn(1 + random.nextInt(50));
        }
        switch (random.nextInt(32)) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> attempt("replicate", this::replicate);
            case 8 -> attempt("roll", log::roll);
            case 9 -> attempt("flush", this::flush);
            case 10, 11 -> attempt("tasks", node.tasks::runDue);
            case 12, 13, 14 -> attempt("copy", this::copy);
            case 15, 16 -> leaderCopies();
            case 17, 18, 19, 20 -> attempt("retention", this::applyRetention);
            case 21, 22 -> attempt("restart from remote storage", this::restartFromRemote);
            case 23 -> attempt("raise the log start", this::raiseLogStart);
            case 24 ->
                    attempt("checkpoint", AllCheckpoints.of(node.directories)::writeRecoveryPoints);
            case 25 -> attempt("unclean election", this::electUncleanLeader);
            case 26 -> attempt("truncate", () -> truncateTo(boundaryInLog(log.logEndOffset())));
            case 27 -> attempt("lose a snapshot", this::loseSnapshot);
            case 28 -> attempt("stop", this::stopCleanly);
            case 29, 30 -> restart(random.nextBoolean());
            case 31 -> injectFault();
            default -> throw new AssertionError();
        }
    }

    /// Runs an action that may crash or fail, and restarts the node if it does.
    private void attempt(String what, Action action) {
        disk.note("--- " + what);
        boolean failed = false;
        try {
            action.run();
            if (log.failure() == null && random.nextInt(4) == 0) {
                check();
            }
        } catch (NodeCrashed e) {
            disk.note("crashed");
        } catch (LogFailureException e) {
            assertThat(faulty).as("a fault was injected before %s", e).isTrue();
            failed = true;
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(what, e);
        }
        if (failed || disk.isCrashed() || log.failure() != null) {
            restart(random.nextInt(3) > 0);
        }
    }

    private void replicate() {
        for (int i = random.nextInt(4); i >= 0; i--) {
            long end = log.logEndOffset();
            if (end == leader.end()) {
                leader.append(node.clock.wallMs());
            }
            assertThat(log.appendAsFollower(leader.batches(end, end + 1).getFirst().bytes()))
                    .isInstanceOf(AppendOutcome.Appended.class);
        }
        log.highWatermark(leader.boundary(log.highWatermark(), log.logEndOffset()));
    }

    private void flush() {
        log.maintenance().flush();
        durableEnd = log.logEndOffset();
    }

    private long lastTieredOffset() {
        return remoteOffsets.nextClearBit((int) log.logStartOffset()) - 1L;
    }

    private void copy() throws IOException {
        if (log.tiering().nextToCopy(lastTieredOffset() + 1) instanceof ClosedSegment segment) {
            try (segment) {
                durableEnd = Math.max(durableEnd, segment.endOffset() + 1);
                new TieredLogChecks(leader, startAtMost).checkCopy(segment, node.mount);
                remoteOffsets.set((int) segment.startOffset(), (int) segment.endOffset() + 1);
            }
        }
    }

    /// The leader may copy records that this replica has not flushed, or does not have at all.
    private void leaderCopies() {
        for (int i = random.nextInt(4); i > 0; i--) {
            leader.append(node.clock.wallMs());
        }
        remoteOffsets.set(0, (int) leader.boundary(remoteOffsets.length(), leader.end()));
    }

    private void applyRetention() {
        long before = startAtMost;
        if (config.retention().retentionBytes() >= 0) {
            startAtMost = Math.max(startAtMost, log.highWatermark());
        }
        log.tiering().tieredUpTo(lastTieredOffset());
        log.maintenance().applyRetention();
        startAtMost = Math.min(startAtMost, Math.max(before, log.logStartOffset()));
    }

    private void restartFromRemote() {
        long start = startAtMost;
        long remoteEnd = remoteOffsets.nextClearBit((int) start);
        long localStart = leader.boundary(start, remoteEnd);
        if (localStart > start) {
            durableEnd = 0;
            byte[] snapshot = leader.snapshotAt(localStart, node.mount);
            assertThat(log.tiering().restartFrom(start, localStart, leader.epochs(), snapshot))
                    .isEqualTo(LogTiering.Restart.RESTARTED);
            durableEnd = localStart;
        }
    }

    private long boundaryInLog(long atMost) {
        return leader.boundary(log.logStartOffset(), atMost);
    }

    private void raiseLogStart() {
        long offset = boundaryInLog(log.highWatermark());
        startAtMost = Math.max(startAtMost, offset);
        if (random.nextBoolean()) {
            log.deleteRecordsBefore(offset);
        } else {
            assertThat(log.tiering().raiseLogStart(offset)).isTrue();
            durableStart = offset;
        }
    }

    private void electUncleanLeader() {
        divergesAt = leader.boundary(startAtMost, leader.end());
        leader.loseFrom(divergesAt);
        remoteOffsets.clear((int) divergesAt, Integer.MAX_VALUE);
        reconcile();
    }

    private void reconcile() {
        if (divergesAt < Long.MAX_VALUE) {
            truncateTo(divergesAt);
            divergesAt = Long.MAX_VALUE;
        }
    }

    private void truncateTo(long offset) {
        boolean isLocal = offset >= log.firstSegmentBaseOffset();
        durableEnd = isLocal ? Math.min(durableEnd, offset) : 0;
        log.truncateTo(offset);
    }

    /// Deletes the snapshot of the latest roll while the node is down, as if a full disk had
    /// prevented it.
    private void loseSnapshot() throws IOException {
        long offset = log.activeSegmentBaseOffset();
        if (offset > log.firstSegmentBaseOffset()) {
            end(false);
            disk.mount()
                    .delete(
                            SegmentFiles.path(
                                    SimulatedNode.PARTITION,
                                    offset,
                                    SegmentFiles.Kind.PRODUCER_SNAPSHOT));
            start();
        }
    }

    private void injectFault() {
        faulty = true;
        DiskCall call = random.nextBoolean() ? DiskCall.WRITE : DiskCall.FORCE;
        disk.fail(call, _ -> true, 1 + random.nextInt(8), DiskError.INPUT_OUTPUT);
    }

    private void stopCleanly() {
        node.directories.close(1);
        if (!faulty) {
            durableStart = log.logStartOffset();
            durableEnd = log.logEndOffset();
        }
        restart(random.nextBoolean());
    }

    private void restart(boolean cutPower) {
        end(cutPower);
        start();
    }

    private void end(boolean cutPower) {
        // After a failed sync, only a reboot reveals what is on the device.
        if (cutPower || faulty) {
            disk.cutPower();
        } else {
            disk.kill();
        }
        faulty = false;
    }

    private void start() {
        while (true) {
            disk.note("=== start");
            if (random.nextInt(6) == 0) {
                disk.crashIn(1 + random.nextInt(120));
            }
            try {
                log = Objects.requireNonNull(node.boot());
                log.reconfigure(config);
                reconcile();
                disk.cancelCrash();
                check();
                return;
            } catch (NodeCrashed e) {
                end(random.nextBoolean());
            }
        }
    }

    private void check() {
        long start = log.logStartOffset();
        LOG_START_KEPT.check(start >= durableStart, "%s, but %d was durable", log, durableStart);
        REMOTE_RECORDS_KEPT.check(
                start <= startAtMost, "%s, but only records below %d expired", log, startAtMost);
        REMOTE_RECORDS_EXIST.check(
                lastTieredOffset() + 1 >= log.localStartOffset(),
                "%s is local from %d, but remote storage has %s",
                log,
                log.localStartOffset(),
                remoteOffsets);
        FLUSHED_RECORDS_KEPT.check(
                log.logEndOffset() >= durableEnd, "%s, but %d was durable", log, durableEnd);
        new TieredLogChecks(leader, startAtMost).checkLog(log);
    }
}

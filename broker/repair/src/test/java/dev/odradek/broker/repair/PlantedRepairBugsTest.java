package dev.odradek.broker.repair;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Checks that [RepairSchedule] and [LostSegmentSchedule] find planted bugs.
class PlantedRepairBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 200;

    private static final List<PlantedBug> BUGS =
            List.of(
                    bug(26, "DAMAGED_RANGE_SKIPPED")
                            .describedAs("a read of a damaged range returns the batch after it")
                            .plantedBy(dropCall("log.segment.Segment", "intactUntil", "contains"))
                            .foundBy(RepairInvariant.NO_SILENT_GAP, 77, LONG),
                    bug(26, "INTACT_INDEX_REBUILT")
                            .describedAs("the scrub takes an intact index for a shortened one")
                            .plantedBy(dropCall("log.SegmentCheck", "result", "sizeBytes"))
                            .foundBy(RepairInvariant.NO_FALSE_DAMAGE, 1, LONG),
                    bug(26, "REPAIRED_COPY_NOT_FLUSHED")
                            .describedAs("a power failure after a repair loses the segment")
                            .plantedBy(dropCall("log.SegmentRewrite", "write", "force"))
                            .foundBy(RepairInvariant.REPAIR_LOSES_NOTHING, 3, LONG),
                    bug(26, "REPAIR_NOT_RETRIED")
                            .describedAs("a log gets only one attempt at a repair")
                            .plantedBy(
                                    dropCall(
                                            "broker.repair.DirectoryRepairs",
                                            "repairHead",
                                            "schedule"))
                            .foundBy(RepairInvariant.DAMAGE_IS_REPAIRED, 1, LONG),
                    bug(26, "TRANSACTION_INDEX_NOT_AUDITED")
                            .describedAs("a lost transaction index exposes aborted records")
                            .plantedBy(
                                    dropCall("log.verify.AbortIndexAudit", "onBatch", "check"),
                                    dropCall("log.verify.AbortIndexAudit", "finish", "check"))
                            .foundBy(RepairInvariant.NO_DAMAGED_STATE, 10, LONG),
                    bug(26, "RECOVERY_TRUNCATES_AT_DAMAGE")
                            .describedAs("a crash removes the intact batches after a damaged one")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.CutSurvey$Pass",
                                            "following",
                                            "keepsDamage"))
                            .foundBy(RepairInvariant.REPAIR_LOSES_NOTHING, 10, LONG),
                    bug(26, "PRODUCERS_NOT_REPLAYED")
                            .describedAs("the producer state lacks the batches of a repair")
                            .plantedBy(dropCall("log.ProducerRepair", "run", "adopt"))
                            .foundBy(RepairInvariant.NO_DAMAGED_STATE, 194, LONG),
                    bug(26, "SCRUB_NOT_THROTTLED")
                            .describedAs("the scrub reads as fast as the disk can")
                            .plantedBy(dropCall("broker.repair.ReadBudget", "spend", "transferred"))
                            .foundBy(RepairInvariant.SCRUB_IS_PACED, 3, BUILD));

    private static final List<PlantedBug> LOST_SEGMENT_BUGS =
            List.of(
                    bug(26, "LOST_SEGMENT_SKIPPED")
                            .describedAs(
                                    "a segment that is lost with its indexes is skipped after a crash")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.LostRecords", "readInventory", "contains"))
                            .foundBy(RepairInvariant.NO_SILENT_GAP, 1, BUILD),
                    bug(26, "COMPACTION_TAKEN_FOR_LOSS")
                            .describedAs(
                                    "the inventory lists the segments that the cleaner replaces")
                            .plantedBy(dropCall("log.SegmentSwap", "replace", "beforeRemoval"))
                            .foundBy(RepairInvariant.NO_FALSE_DAMAGE, 4, BUILD),
                    bug(26, "RETENTION_TAKEN_FOR_LOSS")
                            .describedAs("the inventory lists the segments that retention deletes")
                            .plantedBy(dropCall("log.LogTrimmer", "deleteOldest", "beforeRemoval"))
                            .foundBy(RepairInvariant.NO_FALSE_DAMAGE, 3, BUILD));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(seed -> new RepairSchedule(seed).run(), SEEDS_MAX, BUGS),
                new Simulation(
                        seed -> new LostSegmentSchedule(seed).run(), SEEDS_MAX, LOST_SEGMENT_BUGS));
    }

    /// No seed is known in which a wrongly accepted patch has only this effect.
    @Test
    void valueWithoutItsTombstoneIsNoticed() {
        ByteBuf value = batchOf(new byte[] {1});
        ByteBuf tombstone = batchOf(null);

        RepairInvariant.REPAIR_REVIVES_NO_KEY.assertViolatedBy(
                () -> ReplicaChecks.checkTable(List.of(value), List.of(value, tombstone)));
    }

    private static ByteBuf batchOf(byte @Nullable [] value) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            builder.append(0, new byte[] {7}, value);
            builder.finish();
        }
        return batch;
    }
}

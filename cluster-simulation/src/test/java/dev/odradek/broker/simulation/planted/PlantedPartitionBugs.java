package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.workload.partition.AppendTimeWorkload;
import dev.odradek.broker.simulation.workload.partition.WaitingConsumer;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Shortcuts in appends and fetches that a client can notice.
final class PlantedPartitionBugs {
    static final List<PlantedBug> IN_APPEND_TIMES =
            List.of(
                    bug(149, "APPEND_TIME_FROM_BEFORE_THE_LOCK")
                            .describedAs("a batch keeps the time at which it was validated")
                            .plantedBy(dropCall("log.Append", "assignOffsets", "logAppendTime"))
                            .foundBy(AppendTimeWorkload.APPEND_TIMES_NEVER_FALL, BUILD));

    static final List<PlantedBug> IN_FETCH_WAITS =
            List.of(
                    bug(150, "TRANSACTION_COUNTS_AS_ITS_MARKER")
                            .describedAs(
                                    "a read_committed fetch counts the bytes that the high watermark passes")
                            .plantedBy(
                                    replaceCall(
                                            "broker.partition.PartitionNotifier",
                                            "notifyCompleted",
                                            "stableBytes",
                                            "broker.partition.PlantedPartition#committedBytes"))
                            .foundBy(WaitingConsumer.NO_FETCH_OVERSLEEPS, BUILD));

    private PlantedPartitionBugs() {}
}

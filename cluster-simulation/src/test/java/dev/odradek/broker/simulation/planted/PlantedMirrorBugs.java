package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.groups.GroupRound;
import dev.odradek.broker.simulation.workload.mirror.MirrorClients;
import dev.odradek.broker.simulation.workload.mirror.MirrorWorkload;
import dev.odradek.broker.simulation.workload.mirror.MirroredPartition;
import dev.odradek.broker.simulation.workload.mirror.SourceBroker;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.wire.message.FetchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Bugs in copying from another cluster, and in stopping a mirror.
public final class PlantedMirrorBugs {
    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(138, "PRODUCER_IDS_COPIED_UNCHANGED")
                            .describedAs(
                                    "Redpanda #31659: a new producer has the ID of a copied one")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.copy.RewrittenBatches",
                                            "rewrite",
                                            "shift",
                                            "broker.simulation.planted.PlantedMirrorBugs#unshifted"),
                                    dropCall(
                                            "broker.partition.CopiedBatches",
                                            "defect",
                                            "hasProducerId"))
                            .foundBy(MirrorClients.PRODUCER_IDS_APART, BUILD),
                    bug(139, "MIRROR_START_STAYS")
                            .describedAs(
                                    "Redpanda #30996: the log start does not follow the source's")
                            .plantedBy(
                                    dropCall("broker.mirror.copy.Transfer", "needs", "isTrimDue"))
                            .foundBy(MirrorWorkload.CATCHES_UP, LONG),
                    bug(141, "CLEAN_ELECTION_HALTS_MIRROR")
                            .describedAs("A new leader of the source is taken for a truncated one")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.Exchange", "onEpochs", "endOffset"))
                            .foundBy(MirrorWorkload.HALTS_ONLY_WITH_CAUSE, LONG),
                    bug(143, "OFFSETS_COPIED_BEFORE_RECORDS")
                            .describedAs("KAFKA-12468: group offsets do not wait for the records")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.groups.GroupFollower",
                                            "finish",
                                            "requireStable",
                                            "broker.simulation.planted.PlantedMirrorBugs#assumeStable"),
                                    dropCall(
                                            "broker.mirror.groups.GroupFollower",
                                            "finish",
                                            "requireVerified"))
                            .foundBy(MirrorClients.OFFSETS_BEHIND_DATA, LONG),
                    bug(145, "FOREIGN_CONTROL_BATCH_COPIED")
                            .describedAs("Another vendor's control batch becomes part of the copy")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.RewrittenBatches",
                                            "write",
                                            "isControl"),
                                    dropCall(
                                            "broker.partition.CopiedRecords",
                                            "defect",
                                            "isControl"))
                            .foundBy(MirroredPartition.MATCHES_SOURCE, LONG),
                    bug(145, "CLIENT_WRITES_TO_MIRROR")
                            .describedAs(
                                    "A mirror accepts a client's batch, and the copier continues after it")
                            .plantedBy(
                                    dropCall(
                                            "broker.partition.PartitionWriter",
                                            "append",
                                            "checkWritable"),
                                    dropCall(
                                            "broker.mirror.copy.HistoryCheck",
                                            "compare",
                                            "contradicts"))
                            .foundBy(MirroredPartition.ONE_WRITER, LONG),
                    bug(145, "PLANNED_STOP_ABORTS")
                            .describedAs("A planned stop does not wait for open transactions")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.FinalCopy",
                                            "catchUp",
                                            "requireStable",
                                            "broker.simulation.planted.PlantedMirrorBugs#assumeStable"))
                            .foundBy(MirrorWorkload.PLANNED_STOP_LOSES_NOTHING, LONG),
                    bug(145, "STOP_LEAVES_TRANSACTION_OPEN")
                            .describedAs("A stop overlooks the copied transactions")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.topics.UnfinishedTransaction",
                                            "addOpen",
                                            "producerId"),
                                    dropCall(
                                            "broker.mirror.topics.StopAttempt",
                                            "keepStable",
                                            "drop"))
                            .foundBy(MirroredPartition.STOP_ENDS_TRANSACTIONS, LONG),
                    bug(145, "COPIER_FETCHES_AS_FOLLOWER")
                            .describedAs(
                                    "The copier's fetches count towards the source's high watermark")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.copy.Exchange",
                                            "fetch",
                                            "minBytes",
                                            "broker.simulation.planted.PlantedMirrorBugs#asFollower"))
                            .foundBy(SourceBroker.SOURCE_UNTOUCHED, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(144, "EXPIRED_RECORDS_SKIPPED")
                            .describedAs(
                                    "The copy continues at the log start that has overtaken it")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.HistoryCheck",
                                            "onTail",
                                            "isOvertaken"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, 11, LONG));

    private PlantedMirrorBugs() {}

    public static long unshifted(TopicMirror mirror, long producerId) {
        return producerId;
    }

    public static CompletableFuture<?> assumeStable(GroupRound round, RemoteCluster cluster) {
        return CompletableFuture.completedFuture(true);
    }

    public static FetchRequest asFollower(FetchRequest request, int minBytes) {
        return request.minBytes(minBytes).replicaId(0);
    }
}

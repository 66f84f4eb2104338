package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.groups.GroupRound;
import dev.odradek.broker.simulation.workload.mirror.MirrorClients;
import dev.odradek.broker.simulation.workload.mirror.MirrorWorkload;
import dev.odradek.broker.simulation.workload.mirror.MirroredPartition;
import dev.odradek.broker.simulation.workload.mirror.SourceBroker;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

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
                                            "broker.mirror.copy.SourceQuery",
                                            "onEpochs",
                                            "endOffset"))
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
                                            "broker.mirror.copy.FetchExchange",
                                            "sendRequest",
                                            "minBytes",
                                            "broker.simulation.planted.PlantedMirrorBugs#asFollower"))
                            .foundBy(SourceBroker.SOURCE_UNTOUCHED, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(144, "SKIP_LEAVES_HOLE")
                            .describedAs(
                                    "The copy keeps its old records when it continues at a log start that has overtaken it")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.LogStartSkip",
                                            "clear",
                                            "hasRecords"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, LONG),
                    bug(144, "SKIP_LEAVES_TRANSACTION_OPEN")
                            .describedAs("A transaction stays open after its marker was skipped")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.LogStartSkip",
                                            "onProducers",
                                            "put"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, LONG),
                    bug(145, "DELETED_COPY_HOLDS_CONSUMERS")
                            .describedAs(
                                    "Consumers wait for a copied transaction whose records are all deleted")
                            .plantedBy(
                                    dropCall(
                                            "log.producer.ProducerStates",
                                            "oldestOpenTransaction",
                                            "isDeletedCopy"))
                            .foundBy(MirroredPartition.BECOMES_STABLE, LONG),
                    bug(144, "RECREATED_TOPIC_TAKEN_FOR_EXPIRED")
                            .describedAs("A recreated topic that starts after the copy replaces it")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.HistoryCheck",
                                            "readTail",
                                            "isOvertaken"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, SEARCH),
                    bug(145, "EMPTY_FETCH_TAKEN_FOR_GAP")
                            .describedAs("A source that withholds records is taken to have none")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.copy.FetchExchange",
                                            "onResult",
                                            "records",
                                            "broker.simulation.planted.PlantedMirrorBugs#gapIfEmpty"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, LONG),
                    bug(145, "REDIRECT_IGNORED")
                            .describedAs("The copier repeats a fetch that the leader redirects")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.PartitionCopy",
                                            "onRedirected",
                                            "onRedirected"))
                            .foundBy(MirrorWorkload.CATCHES_UP, LONG),
                    bug(145, "EVICTED_SESSION_TRUSTED")
                            .describedAs(
                                    "The partitions of an evicted fetch session are taken to be unchanged")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.PollSession",
                                            "onResponse",
                                            "errorCode"),
                                    replaceCall(
                                            "broker.mirror.copy.PollSession",
                                            "onResponse",
                                            "sessionId",
                                            "broker.simulation.planted.PlantedMirrorBugs#anySessionId"),
                                    dropCall(
                                            "broker.mirror.copy.PartitionCopy",
                                            "onSourceEnd",
                                            "onSourceEnd"))
                            .foundBy(MirrorWorkload.CATCHES_UP, SEARCH),
                    bug(145, "RAISED_RETENTION_HIDES_TOMBSTONES")
                            .describedAs(
                                    "A pause is judged by a higher delete.retention.ms than it had")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.copy.TombstoneRetention",
                                            "shortestMs",
                                            "findFirst",
                                            "broker.simulation.planted.PlantedMirrorBugs#longest"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, 170, SEARCH),
                    bug(145, "LOWERED_RETENTION_SEEN_LATE")
                            .describedAs(
                                    "Gaps are judged by a delete.retention.ms that was read before the fetch")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.PartitionCopy",
                                            "onRetention",
                                            "onSource"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, 295, SEARCH),
                    bug(145, "ENDED_COMPACTION_FORGOTTEN")
                            .describedAs(
                                    "A topic that is no longer compacted is taken to have all tombstones")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.copy.TombstoneRetention",
                                            "onSource",
                                            "min"))
                            .foundBy(MirroredPartition.NO_SILENT_GAP, 100, SEARCH));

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

    public static @Nullable RecordBytes gapIfEmpty(FetchResponse.PartitionData result) {
        if (result.highWatermark() <= 0
                || (result.records() != null && result.records().sizeBytes() > 0)) {
            return result.records();
        }
        ByteBuf bytes = Unpooled.buffer();
        try (var gap = new RecordBatchBuilder(bytes, Codec.NONE)) {
            gap.baseOffset(result.highWatermark() - 1)
                    .lastOffset(result.highWatermark() - 1)
                    .finish();
        }
        return new BufferedRecords(bytes);
    }

    public static int anySessionId(FetchResponse response) {
        return response.errorCode() == 0 ? response.sessionId() : Integer.MAX_VALUE;
    }

    public static OptionalLong longest(LongStream retentionsMs) {
        return retentionsMs.filter(each -> each < Long.MAX_VALUE).max();
    }
}

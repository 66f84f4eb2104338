package dev.odradek.broker.request.log;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.DirectoryJobs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.metadata.ProtectedTopics;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DeleteRecordsResponse.DeleteRecordsPartitionResult;
import dev.odradek.wire.message.DeleteRecordsResponse.DeleteRecordsTopicResult;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/// Handles DeleteRecords, which advances log start offsets. It responds once all live replicas have
/// deleted the records, or on timeout.
public final class DeleteRecordsHandler
        implements RequestHandler<DeleteRecordsRequest, DeleteRecordsResponse> {
    /// The offset that stands for the high watermark.
    private static final long HIGH_WATERMARK = -1;

    private static final BugLog bugs =
            new BugLog(LoggerFactory.getLogger(DeleteRecordsHandler.class));

    private final PartitionLookup lookup;
    private final String schemaTopic;
    private final Supplier<ProtectedTopics> protectedTopics;

    public DeleteRecordsHandler(
            PartitionLookup lookup, String schemaTopic, Supplier<ProtectedTopics> protectedTopics) {
        this.protectedTopics = protectedTopics;
        this.schemaTopic = schemaTopic;
        this.lookup = lookup;
    }

    @Override
    public Api<DeleteRecordsRequest, DeleteRecordsResponse> api() {
        return Apis.DELETE_RECORDS;
    }

    @Override
    public void handle(
            RequestContext context,
            DeleteRecordsRequest request,
            Responder<DeleteRecordsResponse> reply) {
        var delayed = new DelayedDeleteRecords(context, reply);
        var batch = new DirectoryJobs();
        var response = new DeleteRecordsResponse();
        for (DeleteRecordsTopic topic : request.topics()) {
            var result = new DeleteRecordsTopicResult().name(topic.name());
            response.topics().add(result);
            for (DeleteRecordsPartition partition : topic.partitions()) {
                result.partitions().add(prepare(topic.name(), partition, delayed, batch));
            }
        }
        // The batch's own outcome is ignored, because each job records its failure in its
        // partition's result.
        batch.start(_ -> delayed.allStarted(response, request.timeoutMs()));
    }

    private DeleteRecordsPartitionResult prepare(
            String topic,
            DeleteRecordsPartition requested,
            DelayedDeleteRecords delayed,
            DirectoryJobs batch) {
        var result =
                new DeleteRecordsPartitionResult()
                        .partitionIndex(requested.partitionIndex())
                        .lowWatermark(-1);
        PartitionLookup.Result found =
                lookup.find(Uuid.ZERO, topic, requested.partitionIndex(), false);
        boolean isMirror =
                found instanceof PartitionLookup.Found(var hosted) && hosted.mirror() != null;
        if (InternalTopics.isInternal(topic)
                || topic.equals(InternalTopics.REMOTE_LOG_METADATA)
                || (!topic.isEmpty() && topic.equals(schemaTopic) && !isMirror)) {
            return result.errorCode(ErrorCode.INVALID_TOPIC_EXCEPTION.code());
        }
        switch (found) {
            case PartitionLookup.NotHosted(ErrorCode error) -> result.errorCode(error.code());
            // The start of a mirror follows the source's.
            case PartitionLookup.Found _ when !isMirror && protectedTopics.get().contains(topic) ->
                    result.errorCode(ErrorCode.POLICY_VIOLATION.code());
            case PartitionLookup.Found(var partition) ->
                    batch.add(partition, () -> tryDelete(partition, requested, result, delayed));
        }
        return result;
    }

    private static void tryDelete(
            Partition partition,
            DeleteRecordsPartition requested,
            DeleteRecordsPartitionResult result,
            DelayedDeleteRecords delayed) {
        try {
            delete(partition, requested, result, delayed);
        } catch (LogFailureException e) {
            result.errorCode(partition.logFailureError().code());
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("deleting records of " + partition.topicPartition(), bug);
            result.errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code());
        }
    }

    private static DeleteRecordsPartitionResult delete(
            Partition partition,
            DeleteRecordsPartition requested,
            DeleteRecordsPartitionResult result,
            DelayedDeleteRecords delayed) {
        ErrorCode leaderError = partition.checkLeader(-1);
        if (leaderError != ErrorCode.NONE) {
            return result.errorCode(leaderError.code());
        }
        LogConfig config = partition.log().config();
        // The start of a mirror follows the source's, whatever the cleanup policy.
        if (config.compaction().enabled()
                && !config.retention().enabled()
                && partition.mirror() == null) {
            return result.errorCode(ErrorCode.POLICY_VIOLATION.code());
        }
        long offset =
                requested.offset() == HIGH_WATERMARK
                        ? partition.log().highWatermark()
                        : requested.offset();
        if (offset < 0) {
            return result.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        }
        return delayed.delete(partition, offset, result);
    }
}

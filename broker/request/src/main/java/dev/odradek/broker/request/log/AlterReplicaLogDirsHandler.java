package dev.odradek.broker.request.log;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.log.node.LogMoves;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import dev.odradek.wire.message.AlterReplicaLogDirsResponse;
import dev.odradek.wire.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult;
import dev.odradek.wire.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult;
import dev.odradek.wire.message.Apis;
import java.util.LinkedHashMap;
import java.util.Map;

/// Handles AlterReplicaLogDirs, which moves this broker's replicas to other log directories.
/// Source: KIP-113, Kafka 4.3.1 ReplicaManager.alterReplicaLogDirs.
public final class AlterReplicaLogDirsHandler
        implements RequestHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse> {
    private final LogMoves moves;
    private final PartitionLookup lookup;
    private final WorkerPool workers;

    public AlterReplicaLogDirsHandler(LogMoves moves, PartitionLookup lookup, WorkerPool workers) {
        this.moves = moves;
        this.lookup = lookup;
        this.workers = workers;
    }

    @Override
    public Api<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse> api() {
        return Apis.ALTER_REPLICA_LOG_DIRS;
    }

    @Override
    public void handle(
            RequestContext context,
            AlterReplicaLogDirsRequest request,
            Responder<AlterReplicaLogDirsResponse> reply) {
        WorkerResponses.respond(
                workers, this, context, request, reply, () -> buildResponse(request));
    }

    private AlterReplicaLogDirsResponse buildResponse(AlterReplicaLogDirsRequest request) {
        // If a partition is listed under several directories, the last one wins.
        Map<TopicPartition, String> destinations = new LinkedHashMap<>();
        for (AlterReplicaLogDir dir : request.dirs()) {
            for (AlterReplicaLogDirTopic topic : dir.topics()) {
                for (int partition : topic.partitions()) {
                    destinations.put(new TopicPartition(topic.name(), partition), dir.path());
                }
            }
        }
        Map<String, AlterReplicaLogDirTopicResult> topics = new LinkedHashMap<>();
        destinations.forEach((id, path) ->
                topics.computeIfAbsent(
                                id.topic(),
                                name -> new AlterReplicaLogDirTopicResult().topicName(name))
                        .partitions()
                        .add(
                                new AlterReplicaLogDirPartitionResult()
                                        .partitionIndex(id.partition())
                                        .errorCode(move(id, path).code())));
        var response = new AlterReplicaLogDirsResponse();
        response.results().addAll(topics.values());
        return response;
    }

    private ErrorCode move(TopicPartition id, String path) {
        if (LogMoves.isNameTooLong(id)) {
            return ErrorCode.INVALID_TOPIC_EXCEPTION;
        }
        ErrorCode directoryError = moves.validateDestination(path);
        if (directoryError != ErrorCode.NONE) {
            return directoryError;
        }
        return switch (lookup.find(Uuid.ZERO, id.topic(), id.partition(), false)) {
            case PartitionLookup.Found _ -> moves.move(id, path);
            case PartitionLookup.NotHosted(ErrorCode error) -> notHere(id, path, error);
        };
    }

    private ErrorCode notHere(TopicPartition id, String path, ErrorCode error) {
        if (error == ErrorCode.KAFKA_STORAGE_ERROR) {
            return error;
        }
        moves.prefer(id, path);
        return error == ErrorCode.NOT_LEADER_OR_FOLLOWER ? ErrorCode.REPLICA_NOT_AVAILABLE : error;
    }
}

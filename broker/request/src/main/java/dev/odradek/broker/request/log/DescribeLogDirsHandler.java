package dev.odradek.broker.request.log;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectoryView;
import dev.odradek.log.node.LogDirectoryView.FutureLog;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsRequest.DescribableLogDirTopic;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import dev.odradek.wire.message.DescribeLogDirsResponse.DescribeLogDirsTopic;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Handles DescribeLogDirs, which reports the replicas and the disk space of each log directory.
public final class DescribeLogDirsHandler
        implements RequestHandler<DescribeLogDirsRequest, DescribeLogDirsResponse> {
    private final LogDirectories logs;
    private final WorkerPool workers;
    private final UnaryOperator<List<RawTaggedField>> usage;

    /// @param usage returns the tagged fields of the response, given those of the request; the
    ///   console of another node requests this broker's traffic through them
    public DescribeLogDirsHandler(
            LogDirectories logs, WorkerPool workers, UnaryOperator<List<RawTaggedField>> usage) {
        this.logs = logs;
        this.workers = workers;
        this.usage = usage;
    }

    @Override
    public Api<DescribeLogDirsRequest, DescribeLogDirsResponse> api() {
        return Apis.DESCRIBE_LOG_DIRS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeLogDirsRequest request,
            Responder<DescribeLogDirsResponse> reply) {
        WorkerResponses.respond(
                workers,
                this,
                context,
                request,
                reply,
                () ->
                        buildResponse(request.topics())
                                .unknownTaggedFields(usage.apply(request.unknownTaggedFields())));
    }

    private DescribeLogDirsResponse buildResponse(@Nullable List<DescribableLogDirTopic> named) {
        Set<TopicPartition> requested = named == null ? null : known(named);
        var response = new DescribeLogDirsResponse();
        for (LogDirectoryView view :
                requested == null ? logs.describe() : logs.describe(requested)) {
            var result =
                    new DescribeLogDirsResult()
                            .logDir(view.path().toString())
                            .isCordoned(view.isCordoned())
                            .totalBytes(view.volume().totalBytes())
                            .usableBytes(view.volume().usableBytes());
            response.results().add(result);
            if (view.failure() != null) {
                result.errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code()).isCordoned(false);
                continue;
            }
            Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
            for (PartitionLog log : view.logs()) {
                add(topics, requested, log, 0, false);
            }
            for (FutureLog future : view.futures()) {
                add(topics, requested, future.log(), future.offsetLag(), true);
            }
            result.topics().addAll(topics.values());
        }
        return response;
    }

    private static void add(
            Map<String, DescribeLogDirsTopic> topics,
            @Nullable Set<TopicPartition> requested,
            PartitionLog log,
            long offsetLag,
            boolean isFuture) {
        TopicPartition id = log.topicPartition();
        if (requested == null || requested.contains(id)) {
            topics.computeIfAbsent(id.topic(), name -> new DescribeLogDirsTopic().name(name))
                    .partitions()
                    .add(
                            new DescribeLogDirsPartition()
                                    .partitionIndex(id.partition())
                                    .partitionSize(log.sizeBytes())
                                    .offsetLag(offsetLag)
                                    .isFutureKey(isFuture));
        }
    }

    /// Returns the requested partitions that have a log on this broker. The others are dropped so
    /// that a large request cannot make the set large.
    private Set<TopicPartition> known(List<DescribableLogDirTopic> topics) {
        var known = new LinkedHashSet<TopicPartition>();
        for (DescribableLogDirTopic topic : topics) {
            for (int partition : topic.partitions()) {
                var id = new TopicPartition(topic.topic(), partition);
                if (logs.get(id) != null) {
                    known.add(id);
                }
            }
        }
        return known;
    }
}

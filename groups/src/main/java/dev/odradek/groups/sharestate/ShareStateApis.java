package dev.odradek.groups.sharestate;

import dev.odradek.groups.sharestate.ShareStateApi.Requests;
import dev.odradek.groups.sharestate.ShareStateApi.Responses;
import dev.odradek.groups.sharestate.ShareStateApi.Topics;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateRequest.DeleteStateData;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.DeleteShareGroupStateResponse.DeleteStateResult;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest.InitializeStateData;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.InitializeShareGroupStateResponse.InitializeStateResult;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateRequest.ReadStateData;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateResponse.ReadStateResult;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest.ReadStateSummaryData;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse.ReadStateSummaryResult;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateRequest.WriteStateData;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import dev.odradek.wire.message.WriteShareGroupStateResponse.WriteStateResult;

/// The APIs of the share coordinator.
public final class ShareStateApis {
    /// Initializes the state of partitions that a group starts to consume, or resets it to an
    /// offset.
    public static final ShareStateApi<
                    InitializeShareGroupStateRequest,
                    InitializeShareGroupStateResponse,
                    InitializeShareGroupStateRequest.PartitionData,
                    InitializeShareGroupStateResponse.PartitionResult>
            INITIALIZE = initialize();

    /// Reads the state of partitions for a new leader.
    public static final ShareStateApi<
                    ReadShareGroupStateRequest,
                    ReadShareGroupStateResponse,
                    ReadShareGroupStateRequest.PartitionData,
                    ReadShareGroupStateResponse.PartitionResult>
            READ = read();

    /// Persists the delivery state that a leader has accumulated.
    public static final ShareStateApi<
                    WriteShareGroupStateRequest,
                    WriteShareGroupStateResponse,
                    WriteShareGroupStateRequest.PartitionData,
                    WriteShareGroupStateResponse.PartitionResult>
            WRITE = write();

    /// Deletes the state of partitions that a group no longer consumes.
    public static final ShareStateApi<
                    DeleteShareGroupStateRequest,
                    DeleteShareGroupStateResponse,
                    DeleteShareGroupStateRequest.PartitionData,
                    DeleteShareGroupStateResponse.PartitionResult>
            DELETE = delete();

    /// Reads a summary of a group's progress.
    public static final ShareStateApi<
                    ReadShareGroupStateSummaryRequest,
                    ReadShareGroupStateSummaryResponse,
                    ReadShareGroupStateSummaryRequest.PartitionData,
                    ReadShareGroupStateSummaryResponse.PartitionResult>
            SUMMARIZE = summarize();

    private ShareStateApis() {}

    private static ShareStateApi<
                    InitializeShareGroupStateRequest,
                    InitializeShareGroupStateResponse,
                    InitializeShareGroupStateRequest.PartitionData,
                    InitializeShareGroupStateResponse.PartitionResult>
            initialize() {
        Topics<InitializeStateData, InitializeShareGroupStateRequest.PartitionData> requestTopics =
                new Topics<>(
                        InitializeStateData::topicId,
                        InitializeStateData::partitions,
                        (id, partitions) ->
                                new InitializeStateData().topicId(id).partitions(partitions));
        Topics<InitializeStateResult, InitializeShareGroupStateResponse.PartitionResult>
                responseTopics =
                        new Topics<>(
                                InitializeStateResult::topicId,
                                InitializeStateResult::partitions,
                                (id, partitions) ->
                                        new InitializeStateResult()
                                                .topicId(id)
                                                .partitions(partitions));
        return new ShareStateApi<>(
                Apis.INITIALIZE_SHARE_GROUP_STATE,
                new Requests<>(
                        InitializeShareGroupStateRequest::groupId,
                        request -> requestTopics.parts(request.topics()),
                        (groupId, parts) ->
                                new InitializeShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(requestTopics.of(parts)),
                        InitializeShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> responseTopics.parts(response.results()),
                        parts ->
                                new InitializeShareGroupStateResponse()
                                        .results(responseTopics.of(parts)),
                        InitializeShareGroupStateResponse.PartitionResult::partition,
                        InitializeShareGroupStateResponse.PartitionResult::errorCode,
                        (index, error, message) ->
                                new InitializeShareGroupStateResponse.PartitionResult()
                                        .partition(index)
                                        .errorCode(error)
                                        .errorMessage(message)));
    }

    private static ShareStateApi<
                    ReadShareGroupStateRequest,
                    ReadShareGroupStateResponse,
                    ReadShareGroupStateRequest.PartitionData,
                    ReadShareGroupStateResponse.PartitionResult>
            read() {
        Topics<ReadStateData, ReadShareGroupStateRequest.PartitionData> requestTopics =
                new Topics<>(
                        ReadStateData::topicId,
                        ReadStateData::partitions,
                        (id, partitions) -> new ReadStateData().topicId(id).partitions(partitions));
        Topics<ReadStateResult, ReadShareGroupStateResponse.PartitionResult> responseTopics =
                new Topics<>(
                        ReadStateResult::topicId,
                        ReadStateResult::partitions,
                        (id, partitions) ->
                                new ReadStateResult().topicId(id).partitions(partitions));
        return new ShareStateApi<>(
                Apis.READ_SHARE_GROUP_STATE,
                new Requests<>(
                        ReadShareGroupStateRequest::groupId,
                        request -> requestTopics.parts(request.topics()),
                        (groupId, parts) ->
                                new ReadShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(requestTopics.of(parts)),
                        ReadShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> responseTopics.parts(response.results()),
                        parts ->
                                new ReadShareGroupStateResponse().results(responseTopics.of(parts)),
                        ReadShareGroupStateResponse.PartitionResult::partition,
                        ReadShareGroupStateResponse.PartitionResult::errorCode,
                        (index, error, message) ->
                                new ReadShareGroupStateResponse.PartitionResult()
                                        .partition(index)
                                        .errorCode(error)
                                        .errorMessage(message)));
    }

    private static ShareStateApi<
                    WriteShareGroupStateRequest,
                    WriteShareGroupStateResponse,
                    WriteShareGroupStateRequest.PartitionData,
                    WriteShareGroupStateResponse.PartitionResult>
            write() {
        Topics<WriteStateData, WriteShareGroupStateRequest.PartitionData> requestTopics =
                new Topics<>(
                        WriteStateData::topicId,
                        WriteStateData::partitions,
                        (id, partitions) ->
                                new WriteStateData().topicId(id).partitions(partitions));
        Topics<WriteStateResult, WriteShareGroupStateResponse.PartitionResult> responseTopics =
                new Topics<>(
                        WriteStateResult::topicId,
                        WriteStateResult::partitions,
                        (id, partitions) ->
                                new WriteStateResult().topicId(id).partitions(partitions));
        return new ShareStateApi<>(
                Apis.WRITE_SHARE_GROUP_STATE,
                new Requests<>(
                        WriteShareGroupStateRequest::groupId,
                        request -> requestTopics.parts(request.topics()),
                        (groupId, parts) ->
                                new WriteShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(requestTopics.of(parts)),
                        WriteShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> responseTopics.parts(response.results()),
                        parts ->
                                new WriteShareGroupStateResponse()
                                        .results(responseTopics.of(parts)),
                        WriteShareGroupStateResponse.PartitionResult::partition,
                        WriteShareGroupStateResponse.PartitionResult::errorCode,
                        (index, error, message) ->
                                new WriteShareGroupStateResponse.PartitionResult()
                                        .partition(index)
                                        .errorCode(error)
                                        .errorMessage(message)));
    }

    private static ShareStateApi<
                    DeleteShareGroupStateRequest,
                    DeleteShareGroupStateResponse,
                    DeleteShareGroupStateRequest.PartitionData,
                    DeleteShareGroupStateResponse.PartitionResult>
            delete() {
        Topics<DeleteStateData, DeleteShareGroupStateRequest.PartitionData> requestTopics =
                new Topics<>(
                        DeleteStateData::topicId,
                        DeleteStateData::partitions,
                        (id, partitions) ->
                                new DeleteStateData().topicId(id).partitions(partitions));
        Topics<DeleteStateResult, DeleteShareGroupStateResponse.PartitionResult> responseTopics =
                new Topics<>(
                        DeleteStateResult::topicId,
                        DeleteStateResult::partitions,
                        (id, partitions) ->
                                new DeleteStateResult().topicId(id).partitions(partitions));
        return new ShareStateApi<>(
                Apis.DELETE_SHARE_GROUP_STATE,
                new Requests<>(
                        DeleteShareGroupStateRequest::groupId,
                        request -> requestTopics.parts(request.topics()),
                        (groupId, parts) ->
                                new DeleteShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(requestTopics.of(parts)),
                        DeleteShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> responseTopics.parts(response.results()),
                        parts ->
                                new DeleteShareGroupStateResponse()
                                        .results(responseTopics.of(parts)),
                        DeleteShareGroupStateResponse.PartitionResult::partition,
                        DeleteShareGroupStateResponse.PartitionResult::errorCode,
                        (index, error, message) ->
                                new DeleteShareGroupStateResponse.PartitionResult()
                                        .partition(index)
                                        .errorCode(error)
                                        .errorMessage(message)));
    }

    private static ShareStateApi<
                    ReadShareGroupStateSummaryRequest,
                    ReadShareGroupStateSummaryResponse,
                    ReadShareGroupStateSummaryRequest.PartitionData,
                    ReadShareGroupStateSummaryResponse.PartitionResult>
            summarize() {
        Topics<ReadStateSummaryData, ReadShareGroupStateSummaryRequest.PartitionData>
                requestTopics =
                        new Topics<>(
                                ReadStateSummaryData::topicId,
                                ReadStateSummaryData::partitions,
                                (id, partitions) ->
                                        new ReadStateSummaryData()
                                                .topicId(id)
                                                .partitions(partitions));
        Topics<ReadStateSummaryResult, ReadShareGroupStateSummaryResponse.PartitionResult>
                responseTopics =
                        new Topics<>(
                                ReadStateSummaryResult::topicId,
                                ReadStateSummaryResult::partitions,
                                (id, partitions) ->
                                        new ReadStateSummaryResult()
                                                .topicId(id)
                                                .partitions(partitions));
        return new ShareStateApi<>(
                Apis.READ_SHARE_GROUP_STATE_SUMMARY,
                new Requests<>(
                        ReadShareGroupStateSummaryRequest::groupId,
                        request -> requestTopics.parts(request.topics()),
                        (groupId, parts) ->
                                new ReadShareGroupStateSummaryRequest()
                                        .groupId(groupId)
                                        .topics(requestTopics.of(parts)),
                        ReadShareGroupStateSummaryRequest.PartitionData::partition),
                new Responses<>(
                        response -> responseTopics.parts(response.results()),
                        parts ->
                                new ReadShareGroupStateSummaryResponse()
                                        .results(responseTopics.of(parts)),
                        ReadShareGroupStateSummaryResponse.PartitionResult::partition,
                        ReadShareGroupStateSummaryResponse.PartitionResult::errorCode,
                        (index, error, message) ->
                                new ReadShareGroupStateSummaryResponse.PartitionResult()
                                        .partition(index)
                                        .errorCode(error)
                                        .errorMessage(message)));
    }
}

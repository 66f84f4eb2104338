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
        Topics<InitializeStateData, InitializeShareGroupStateRequest.PartitionData> asked =
                new Topics<>(
                        InitializeStateData::topicId,
                        InitializeStateData::partitions,
                        (id, some) -> new InitializeStateData().topicId(id).partitions(some));
        Topics<InitializeStateResult, InitializeShareGroupStateResponse.PartitionResult> answered =
                new Topics<>(
                        InitializeStateResult::topicId,
                        InitializeStateResult::partitions,
                        (id, some) -> new InitializeStateResult().topicId(id).partitions(some));
        return new ShareStateApi<>(
                Apis.INITIALIZE_SHARE_GROUP_STATE,
                new Requests<>(
                        InitializeShareGroupStateRequest::groupId,
                        request -> asked.parts(request.topics()),
                        (groupId, parts) ->
                                new InitializeShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(asked.of(parts)),
                        InitializeShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> answered.parts(response.results()),
                        parts ->
                                new InitializeShareGroupStateResponse().results(answered.of(parts)),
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
        Topics<ReadStateData, ReadShareGroupStateRequest.PartitionData> asked =
                new Topics<>(
                        ReadStateData::topicId,
                        ReadStateData::partitions,
                        (id, some) -> new ReadStateData().topicId(id).partitions(some));
        Topics<ReadStateResult, ReadShareGroupStateResponse.PartitionResult> answered =
                new Topics<>(
                        ReadStateResult::topicId,
                        ReadStateResult::partitions,
                        (id, some) -> new ReadStateResult().topicId(id).partitions(some));
        return new ShareStateApi<>(
                Apis.READ_SHARE_GROUP_STATE,
                new Requests<>(
                        ReadShareGroupStateRequest::groupId,
                        request -> asked.parts(request.topics()),
                        (groupId, parts) ->
                                new ReadShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(asked.of(parts)),
                        ReadShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> answered.parts(response.results()),
                        parts -> new ReadShareGroupStateResponse().results(answered.of(parts)),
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
        Topics<WriteStateData, WriteShareGroupStateRequest.PartitionData> asked =
                new Topics<>(
                        WriteStateData::topicId,
                        WriteStateData::partitions,
                        (id, some) -> new WriteStateData().topicId(id).partitions(some));
        Topics<WriteStateResult, WriteShareGroupStateResponse.PartitionResult> answered =
                new Topics<>(
                        WriteStateResult::topicId,
                        WriteStateResult::partitions,
                        (id, some) -> new WriteStateResult().topicId(id).partitions(some));
        return new ShareStateApi<>(
                Apis.WRITE_SHARE_GROUP_STATE,
                new Requests<>(
                        WriteShareGroupStateRequest::groupId,
                        request -> asked.parts(request.topics()),
                        (groupId, parts) ->
                                new WriteShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(asked.of(parts)),
                        WriteShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> answered.parts(response.results()),
                        parts -> new WriteShareGroupStateResponse().results(answered.of(parts)),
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
        Topics<DeleteStateData, DeleteShareGroupStateRequest.PartitionData> asked =
                new Topics<>(
                        DeleteStateData::topicId,
                        DeleteStateData::partitions,
                        (id, some) -> new DeleteStateData().topicId(id).partitions(some));
        Topics<DeleteStateResult, DeleteShareGroupStateResponse.PartitionResult> answered =
                new Topics<>(
                        DeleteStateResult::topicId,
                        DeleteStateResult::partitions,
                        (id, some) -> new DeleteStateResult().topicId(id).partitions(some));
        return new ShareStateApi<>(
                Apis.DELETE_SHARE_GROUP_STATE,
                new Requests<>(
                        DeleteShareGroupStateRequest::groupId,
                        request -> asked.parts(request.topics()),
                        (groupId, parts) ->
                                new DeleteShareGroupStateRequest()
                                        .groupId(groupId)
                                        .topics(asked.of(parts)),
                        DeleteShareGroupStateRequest.PartitionData::partition),
                new Responses<>(
                        response -> answered.parts(response.results()),
                        parts -> new DeleteShareGroupStateResponse().results(answered.of(parts)),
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
        Topics<ReadStateSummaryData, ReadShareGroupStateSummaryRequest.PartitionData> asked =
                new Topics<>(
                        ReadStateSummaryData::topicId,
                        ReadStateSummaryData::partitions,
                        (id, some) -> new ReadStateSummaryData().topicId(id).partitions(some));
        Topics<ReadStateSummaryResult, ReadShareGroupStateSummaryResponse.PartitionResult>
                answered =
                        new Topics<>(
                                ReadStateSummaryResult::topicId,
                                ReadStateSummaryResult::partitions,
                                (id, some) ->
                                        new ReadStateSummaryResult().topicId(id).partitions(some));
        return new ShareStateApi<>(
                Apis.READ_SHARE_GROUP_STATE_SUMMARY,
                new Requests<>(
                        ReadShareGroupStateSummaryRequest::groupId,
                        request -> asked.parts(request.topics()),
                        (groupId, parts) ->
                                new ReadShareGroupStateSummaryRequest()
                                        .groupId(groupId)
                                        .topics(asked.of(parts)),
                        ReadShareGroupStateSummaryRequest.PartitionData::partition),
                new Responses<>(
                        response -> answered.parts(response.results()),
                        parts ->
                                new ReadShareGroupStateSummaryResponse()
                                        .results(answered.of(parts)),
                        ReadShareGroupStateSummaryResponse.PartitionResult::partition,
                        ReadShareGroupStateSummaryResponse.PartitionResult::errorCode,
                        (index, error, message) ->
                                new ReadShareGroupStateSummaryResponse.PartitionResult()
                                        .partition(index)
                                        .errorCode(error)
                                        .errorMessage(message)));
    }
}

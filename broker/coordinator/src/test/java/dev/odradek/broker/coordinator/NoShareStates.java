package dev.odradek.broker.coordinator;

import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.function.Consumer;

/// A [ShareStates] for nodes without share coordinators. Every partition fails with
/// [ErrorCode#COORDINATOR_NOT_AVAILABLE].
public final class NoShareStates implements ShareStates {
    private static <Q extends Message, R extends Message> void reject(
            Api<Q, R> api, Q request, Consumer<R> then) {
        then.accept(api.errorReply(request, (short) 0, ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }

    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> then) {
        reject(Apis.INITIALIZE_SHARE_GROUP_STATE, request, then);
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then) {
        reject(Apis.READ_SHARE_GROUP_STATE, request, then);
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then) {
        reject(Apis.WRITE_SHARE_GROUP_STATE, request, then);
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request, Consumer<DeleteShareGroupStateResponse> then) {
        reject(Apis.DELETE_SHARE_GROUP_STATE, request, then);
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> then) {
        reject(Apis.READ_SHARE_GROUP_STATE_SUMMARY, request, then);
    }
}

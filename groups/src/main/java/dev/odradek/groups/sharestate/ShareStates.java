package dev.odradek.groups.sharestate;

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

/// Access to the share partition state held by the cluster's share coordinators, on any node.
///
/// A request may name partitions of several coordinators. The response contains all of them in
/// request order, with an error for those whose coordinator could not be reached in time. `then` is
/// called once, on any thread.
public interface ShareStates {
    void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> then);

    void read(ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then);

    void write(WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then);

    void delete(DeleteShareGroupStateRequest request, Consumer<DeleteShareGroupStateResponse> then);

    void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> then);
}

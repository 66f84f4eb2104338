package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.coordinator.ShareStateWriteQueue.Write;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.groups.sharestate.ShareStates;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Sends requests to the share coordinators of the cluster, local or remote.
@OwnedBy("any thread")
public final class ShareStateSender implements ShareStates {
    private final ShareStateClient<
                    InitializeShareGroupStateRequest,
                    InitializeShareGroupStateResponse,
                    InitializeShareGroupStateRequest.PartitionData,
                    InitializeShareGroupStateResponse.PartitionResult>
            initialize;
    private final ShareStateClient<
                    ReadShareGroupStateRequest,
                    ReadShareGroupStateResponse,
                    ReadShareGroupStateRequest.PartitionData,
                    ReadShareGroupStateResponse.PartitionResult>
            read;
    private final ShareStateClient<
                    WriteShareGroupStateRequest,
                    WriteShareGroupStateResponse,
                    WriteShareGroupStateRequest.PartitionData,
                    WriteShareGroupStateResponse.PartitionResult>
            write;
    private final ShareStateClient<
                    DeleteShareGroupStateRequest,
                    DeleteShareGroupStateResponse,
                    DeleteShareGroupStateRequest.PartitionData,
                    DeleteShareGroupStateResponse.PartitionResult>
            delete;
    private final ShareStateClient<
                    ReadShareGroupStateSummaryRequest,
                    ReadShareGroupStateSummaryResponse,
                    ReadShareGroupStateSummaryRequest.PartitionData,
                    ReadShareGroupStateSummaryResponse.PartitionResult>
            summarize;
    private final ShareStateWriteQueue writeQueue = new ShareStateWriteQueue();

    public ShareStateSender(ShareStateRoutes routes) {
        initialize = new ShareStateClient<>(ShareStateApis.INITIALIZE, routes);
        read = new ShareStateClient<>(ShareStateApis.READ, routes);
        write = new ShareStateClient<>(ShareStateApis.WRITE, routes);
        delete = new ShareStateClient<>(ShareStateApis.DELETE, routes);
        summarize = new ShareStateClient<>(ShareStateApis.SUMMARIZE, routes);
    }

    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> then) {
        initialize.submit(request, then);
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then) {
        read.submit(request, then);
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request, Consumer<DeleteShareGroupStateResponse> then) {
        delete.submit(request, then);
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> then) {
        summarize.submit(request, then);
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then) {
        var parts = ShareStateApis.WRITE.parts(request);
        var results =
                new ResultCollector<Part<WriteShareGroupStateResponse.PartitionResult>>(
                        parts.size(), all -> then.accept(ShareStateApis.WRITE.response(all)));
        var ready = new ArrayList<Write>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            Write next =
                    writeQueue.add(
                            new Write(
                                    ShareStateApis.WRITE.key(request.groupId(), parts.get(i)),
                                    parts.get(i),
                                    List.of(result -> results.set(index, result))));
            if (next != null) {
                ready.add(next);
            }
        }
        write(ready);
    }

    private void write(List<Write> ready) {
        write.send(
                ready.stream()
                        .map(each ->
                                write.pendingRequest(
                                        each.key(), each.part(), result -> onWritten(each, result)))
                        .toList());
    }

    private void onWritten(Write done, Part<WriteShareGroupStateResponse.PartitionResult> result) {
        Write next = writeQueue.next(done.key());
        if (next != null) {
            write(List.of(next));
        }
        done.callers().forEach(caller -> caller.accept(result));
    }
}

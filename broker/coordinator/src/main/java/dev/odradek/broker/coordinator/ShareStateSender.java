package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.coordinator.WaitingWrites.Write;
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
    private final ShareStateAsker<
                    InitializeShareGroupStateRequest,
                    InitializeShareGroupStateResponse,
                    InitializeShareGroupStateRequest.PartitionData,
                    InitializeShareGroupStateResponse.PartitionResult>
            initialize;
    private final ShareStateAsker<
                    ReadShareGroupStateRequest,
                    ReadShareGroupStateResponse,
                    ReadShareGroupStateRequest.PartitionData,
                    ReadShareGroupStateResponse.PartitionResult>
            read;
    private final ShareStateAsker<
                    WriteShareGroupStateRequest,
                    WriteShareGroupStateResponse,
                    WriteShareGroupStateRequest.PartitionData,
                    WriteShareGroupStateResponse.PartitionResult>
            write;
    private final ShareStateAsker<
                    DeleteShareGroupStateRequest,
                    DeleteShareGroupStateResponse,
                    DeleteShareGroupStateRequest.PartitionData,
                    DeleteShareGroupStateResponse.PartitionResult>
            delete;
    private final ShareStateAsker<
                    ReadShareGroupStateSummaryRequest,
                    ReadShareGroupStateSummaryResponse,
                    ReadShareGroupStateSummaryRequest.PartitionData,
                    ReadShareGroupStateSummaryResponse.PartitionResult>
            summarize;
    private final WaitingWrites waitingWrites = new WaitingWrites();

    public ShareStateSender(ShareStateRoutes routes) {
        initialize = new ShareStateAsker<>(ShareStateApis.INITIALIZE, routes);
        read = new ShareStateAsker<>(ShareStateApis.READ, routes);
        write = new ShareStateAsker<>(ShareStateApis.WRITE, routes);
        delete = new ShareStateAsker<>(ShareStateApis.DELETE, routes);
        summarize = new ShareStateAsker<>(ShareStateApis.SUMMARIZE, routes);
    }

    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> then) {
        initialize.ask(request, then);
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then) {
        read.ask(request, then);
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request, Consumer<DeleteShareGroupStateResponse> then) {
        delete.ask(request, then);
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> then) {
        summarize.ask(request, then);
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then) {
        var parts = ShareStateApis.WRITE.parts(request);
        var answers =
                new ResultCollector<Part<WriteShareGroupStateResponse.PartitionResult>>(
                        parts.size(), all -> then.accept(ShareStateApis.WRITE.response(all)));
        var ready = new ArrayList<Write>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            Write next =
                    waitingWrites.add(
                            new Write(
                                    ShareStateApis.WRITE.key(request.groupId(), parts.get(i)),
                                    parts.get(i),
                                    List.of(answer -> answers.set(index, answer))));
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
                                write.question(
                                        each.key(), each.part(), answer -> onWritten(each, answer)))
                        .toList());
    }

    private void onWritten(Write done, Part<WriteShareGroupStateResponse.PartitionResult> answer) {
        Write next = waitingWrites.next(done.key());
        if (next != null) {
            write(List.of(next));
        }
        done.callers().forEach(caller -> caller.accept(answer));
    }
}

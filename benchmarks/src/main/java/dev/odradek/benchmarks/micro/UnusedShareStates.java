package dev.odradek.benchmarks.micro;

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
import java.util.function.Consumer;

/// A [ShareStates] for a benchmark without share groups. Every method throws.
final class UnusedShareStates implements ShareStates {
    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request, Consumer<DeleteShareGroupStateResponse> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> then) {
        throw new UnsupportedOperationException();
    }
}

package dev.odradek.broker.console.cluster;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.net.response.InMemoryResponse;
import dev.odradek.log.FileRecords;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A console user's request that a local handler serves as if it had arrived on a socket.
///
/// @param <R> the response type
final class HandlerCall<R extends Message> implements ResponseSlot {
    private final ConsoleUser user;
    private final Api<?, R> api;
    private final short version;
    private final ColdReads coldReads;
    private final CompletableFuture<Pending<R>> pending;

    /// A response that has yet to be read. Reading may block on a disk, so it must not run on an
    /// event loop.
    interface Pending<R> {
        R read();
    }

    /// @param pending completed with the response or with a [ConsoleException]; a caller that stops
    ///   waiting may complete it earlier
    HandlerCall(
            ConsoleUser user,
            Api<?, R> api,
            short version,
            ColdReads coldReads,
            CompletableFuture<Pending<R>> pending) {
        this.user = user;
        this.api = api;
        this.version = version;
        this.coldReads = coldReads;
        this.pending = pending;
    }

    /// Does nothing, because the request frame is on the heap and needs no release.
    @Override
    public void releaseFrame() {}

    @Override
    public void throttle(int timeMs) {
        user.throttle(timeMs);
    }

    @Override
    public void respond(OutgoingResponse outgoing) {
        respondWhenLoaded(outgoing, fileRecords(outgoing.body()).iterator());
    }

    private static List<FileRecords> fileRecords(Message response) {
        var inFiles = new ArrayList<FileRecords>();
        if (response instanceof FetchResponse fetched) {
            for (var topic : fetched.responses()) {
                for (var partition : topic.partitions()) {
                    if (partition.records() instanceof FileRecords records
                            && records.sizeBytes() > 0) {
                        inFiles.add(records);
                    }
                }
            }
        }
        return inFiles;
    }

    /// Loads the records into the page cache on the threads of their log directory first. A stalled
    /// disk would otherwise block the console's worker without a timeout.
    private void respondWhenLoaded(OutgoingResponse outgoing, Iterator<FileRecords> remaining) {
        while (remaining.hasNext() && !pending.isDone()) {
            FileRecords records = remaining.next();
            if (!records.lease().file().isResident(records.position(), records.sizeBytes())) {
                // If loading fails, reading the response reports the error.
                coldReads.load(
                        records.lease(),
                        records.position(),
                        records.sizeBytes(),
                        _ -> respondWhenLoaded(outgoing, remaining));
                return;
            }
        }
        if (!pending.complete(() -> read(outgoing))) {
            outgoing.discard(UnpooledByteBufAllocator.DEFAULT);
        }
    }

    @Override
    public void completeWithoutResponse() {
        fail(ErrorCode.UNKNOWN_SERVER_ERROR, "The request produced no response");
    }

    @Override
    public void close(CloseReason reason, String detail) {
        if (reason == CloseReason.MALFORMED || reason == CloseReason.UNSUPPORTED_API) {
            fail(ErrorCode.INVALID_REQUEST, detail);
        } else {
            fail(ErrorCode.UNKNOWN_SERVER_ERROR, "The request failed; see the server log");
        }
    }

    private void fail(ErrorCode error, String message) {
        pending.completeExceptionally(ConsoleException.of(error, message));
    }

    private R read(OutgoingResponse outgoing) {
        ByteBuf frame;
        try {
            frame = InMemoryResponse.read(outgoing);
        } catch (IOException e) {
            throw ConsoleException.of(
                    ErrorCode.KAFKA_STORAGE_ERROR, "Could not read records: " + e.getMessage());
        }
        var reader = new MessageReader(frame);
        var _ = ResponseFrames.readHeader(reader, api, version);
        return api.readResponse(reader, version);
    }
}

package dev.odradek.broker.client;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.client.LocalBroker.Pending;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.log.FileRecords;
import dev.odradek.log.LogFailureException;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ResponseFrames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.FetchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.slf4j.LoggerFactory;

/// Receives the response to a request of [LocalBroker].
///
/// @param <R> the response type
final class LocalCall<R extends Message> implements ResponseSlot {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(LocalCall.class));
    private static final String FAILED = "The request failed; see the server log";

    private final IntConsumer onThrottle;
    private final Api<?, R> api;
    private final short version;
    private final ColdReads coldReads;
    private final CompletableFuture<Pending<R>> pending;

    /// @param pending completed with the result, unless the caller has abandoned the request
    LocalCall(
            IntConsumer onThrottle,
            Api<?, R> api,
            short version,
            ColdReads coldReads,
            CompletableFuture<Pending<R>> pending) {
        this.onThrottle = onThrottle;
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
        onThrottle.accept(timeMs);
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
    /// disk would otherwise block the reading thread without a timeout.
    private void respondWhenLoaded(OutgoingResponse outgoing, Iterator<FileRecords> remaining) {
        while (remaining.hasNext() && !pending.isDone()) {
            FileRecords records = remaining.next();
            if (!records.lease().file().isResident(records.position(), records.sizeBytes())) {
                // If loading fails, reading the response reports the error.
                coldReads.load(
                        records.lease(),
                        records.position(),
                        records.sizeBytes(),
                        records::onDiskError,
                        _ -> respondWhenLoaded(outgoing, remaining));
                return;
            }
        }
        if (!pending.complete(() -> read(outgoing))) {
            outgoing.discard();
        }
    }

    @Override
    public void completeWithoutResponse() {
        fail(ErrorCode.UNKNOWN_SERVER_ERROR, "The request produced no response");
    }

    @Override
    public void close(CloseReason reason, String detail) {
        if (reason == CloseReason.MALFORMED
                || reason == CloseReason.UNSUPPORTED_API
                || reason == CloseReason.MEMORY) {
            fail(ErrorCode.INVALID_REQUEST, detail);
        } else {
            fail(ErrorCode.UNKNOWN_SERVER_ERROR, FAILED);
        }
    }

    private void fail(ErrorCode error, String message) {
        pending.complete(LocalBroker.failed(error, message));
    }

    private R read(OutgoingResponse outgoing) throws RequestFailedException {
        try {
            var reader = new MessageReader(InMemoryResponse.read(outgoing));
            var _ = ResponseFrames.readHeader(reader, api, version);
            return api.readResponse(reader, version);
        } catch (IOException | LogFailureException e) {
            throw new RequestFailedException(
                    ErrorCode.KAFKA_STORAGE_ERROR, "Could not read records: " + e.getMessage());
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("reading a local " + api + " response", bug);
            throw new RequestFailedException(ErrorCode.UNKNOWN_SERVER_ERROR, FAILED);
        }
    }
}

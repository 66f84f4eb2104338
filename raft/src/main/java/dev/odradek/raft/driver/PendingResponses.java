package dev.odradek.raft.driver;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.store.MetadataFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The requests from other nodes that the core has not responded to yet, by request number.
@OwnedBy("the quorum's queue")
final class PendingResponses {
    private final Map<Long, ResponseCallback> waiting = new HashMap<>();
    private long lastNumber;
    private @Nullable RuntimeException callbackFailure;

    /// Converts a request from another node into an event with the given request number.
    interface ToEvent {
        /// @return null if the request is not for the metadata partition
        @Nullable RaftEvent of(long number) throws IOException;
    }

    /// Receives the core's response to a request from another node.
    interface ResponseCallback {
        void respond(Effect.Response response) throws IOException;
    }

    /// @return the event for the core, or null if the request is not for the metadata partition, in
    ///   which case `callback` is never called
    @Nullable RaftEvent add(ToEvent request, ResponseCallback callback) throws IOException {
        long number = ++lastNumber;
        RaftEvent event = request.of(number);
        if (event != null) {
            waiting.put(number, callback);
        }
        return event;
    }

    /// Delivers a response. A failing callback must not keep the replica from running the remaining
    /// effects, so its exception is deferred to [#throwCallbackFailure].
    void respond(Effect.SendResponse e) throws IOException {
        ResponseCallback callback = waiting.remove(e.replyTo());
        Invariant.check(callback != null, "request %d received a second response", e.replyTo());
        if (callback == null) {
            return;
        }
        try {
            callback.respond(e.response());
        } catch (UncheckedIOException | MetadataFileException ex) {
            throw ex;
        } catch (RuntimeException ex) {
            callbackFailure = ex;
        } catch (LinkageError | VirtualMachineError ex) {
            callbackFailure = new IllegalStateException("Failed to send a quorum response", ex);
        }
    }

    /// Throws the most recent callback failure since the last call, if there was one.
    void throwCallbackFailure() {
        RuntimeException failure = callbackFailure;
        callbackFailure = null;
        if (failure != null) {
            throw failure;
        }
    }
}

package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Message;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Enforces client quotas. Sees each request before its handler does and each response before it is
/// sent, so handlers need not know about quotas, apart from [FetchAdmission].
public interface RequestQuotas {
    /// Enforces no quotas.
    RequestQuotas NONE = (_, _, _) -> Charge.NONE;

    /// Looks up the quotas of a request's client. Called on the connection's event loop, before
    /// [#begin].
    ///
    /// @return null if they are known; otherwise the quotas on which to call [#begin], which
    ///   complete on any thread and never fail
    default @Nullable CompletableFuture<RequestQuotas> pendingFor(
            RequestContext context, Message request) {
        return null;
    }

    /// Starts accounting for a request. Called on the connection's event loop.
    ///
    /// @param request may be modified to request less data
    /// @param sizeBytes size of the header and body
    Charge begin(RequestContext context, Message request, int sizeBytes);

    /// The quota usage of one request.
    interface Charge {
        /// Charges nothing.
        Charge NONE =
                new Charge() {
                    @Override
                    public void handled() {}

                    @Override
                    public int completed(@Nullable Message response) {
                        return 0;
                    }
                };

        /// Returns the admission that the handler of a fetch must consult.
        default FetchAdmission fetchAdmission() {
            return FetchAdmission.UNLIMITED;
        }

        /// Called when the handler has returned, which may be before the response is ready.
        void handled();

        /// Records additional work for the request. Called on its event loop, or on the worker that
        /// builds its response.
        default void recordWork(long nanos) {}

        /// Records the request once its response is ready. Called on any thread.
        ///
        /// @param response null if the client expects no response
        /// @return the throttle time in ms
        int completed(@Nullable Message response);
    }
}

package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Message;
import org.jspecify.annotations.Nullable;

/// Holds clients to their quotas. It sees each request before its handler does, and each response
/// before it leaves: handlers know nothing of it.
public interface RequestQuotas {
    /// Nobody is limited.
    RequestQuotas NONE = (_, _, _) -> Charge.NONE;

    /// A request begins; on its connection's event loop.
    ///
    /// @param request may be changed to ask for less
    /// @param sizeBytes of header and body
    Charge begin(RequestContext context, Message request, int sizeBytes);

    /// What one request costs its client.
    interface Charge {
        /// Nothing.
        Charge NONE =
                new Charge() {
                    @Override
                    public void handled() {}

                    @Override
                    public int answered(@Nullable Message response) {
                        return 0;
                    }
                };

        /// The handler has done its part, and may have left the answer to others.
        void handled();

        /// More work was done for the request; on its event loop, or on the worker that builds its
        /// response.
        default void worked(long nanos) {}

        /// Counts the request, whose response is there; any thread.
        ///
        /// @param response null where the client expects none
        /// @return how long the client has to wait, in ms
        int answered(@Nullable Message response);
    }
}

package dev.odradek.broker.dispatch;

import dev.odradek.wire.ErrorCode;
import java.util.List;

/// Authorizes the partitions of one fetch. Used by one thread at a time.
///
/// A custom authorizer may block, and neither event loops nor disk readers may wait for it. In that
/// case [#refusal] throws [UnknownYetException]; the caller then calls [#ask] and retries from its
/// callback.
public interface FetchRights {
    /// Allows everything; used when there is no authorizer.
    FetchRights ALL =
            new FetchRights() {
                @Override
                public ErrorCode refusal(FetchKey partition, boolean isFollower) {
                    return ErrorCode.NONE;
                }

                @Override
                public void ask(List<FetchKey> partitions, boolean isFollower, Runnable onAnswer) {
                    onAnswer.run();
                }

                @Override
                public long changes() {
                    return 0;
                }
            };

    /// Returns the error that denies reading the partition, or NONE if reading is allowed. Returns
    /// UNKNOWN_TOPIC_ID for an ID that was unknown when the fetch arrived, even if the topic exists
    /// by now, because it was never authorized.
    ///
    /// @throws UnknownYetException if [#ask] must obtain the decision first
    ErrorCode refusal(FetchKey partition, boolean isFollower);

    /// Obtains the decision that the last [#refusal] call lacked, along with the decisions needed
    /// next.
    ///
    /// @param onAnswer run once, on any thread; not run if the node shuts down
    void ask(List<FetchKey> partitions, boolean isFollower, Runnable onAnswer);

    /// A counter that changes whenever permissions change.
    long changes();

    /// Signals that the authorization decision is not available without blocking.
    final class UnknownYetException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /// A shared instance without a stack trace, because it is thrown often.
        public static final UnknownYetException INSTANCE = new UnknownYetException();

        private UnknownYetException() {
            super("Authorization decision is pending", null, false, false);
        }
    }
}

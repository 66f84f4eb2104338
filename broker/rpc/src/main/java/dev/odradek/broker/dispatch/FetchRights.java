package dev.odradek.broker.dispatch;

import dev.odradek.wire.ErrorCode;
import java.util.List;

/// What one fetch may read. Asked by one thread at a time.
///
/// Somebody may have to be asked who takes his time. Neither an event loop nor a reader of disks
/// waits for him: they hear of it by an exception, have him asked, and go on when he has answered.
public interface FetchRights {
    /// Everything, as long as there is no authorizer.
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

    /// Why a partition must not be read; NONE if it may. UNKNOWN_TOPIC_ID for an id that was
    /// unknown when the fetch arrived, even if the topic exists by now: it was not authorized.
    ///
    /// @throws UnknownYetException when [#ask] has to find that out first
    ErrorCode refusal(FetchKey partition, boolean isFollower);

    /// Finds out what [#refusal] did not know last, and with it what it will be asked next.
    ///
    /// @param onAnswer run once, on any thread; never when the node stops
    void ask(List<FetchKey> partitions, boolean isFollower, Runnable onAnswer);

    /// Another number than before when rights have changed.
    long changes();

    /// It takes time to find out.
    final class UnknownYetException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /// It says nothing of where it was thrown, and comes often.
        public static final UnknownYetException INSTANCE = new UnknownYetException();

        private UnknownYetException() {
            super("not known yet", null, false, false);
        }
    }
}

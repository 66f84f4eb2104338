package dev.odradek.broker.request.log;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Records the replica fetches of one connection in [PartnerDeadlines], if its client is authorized
/// to replicate. Any client can send a broker's ID, and must not influence that broker's fence or
/// this broker's doubt.
///
/// An idle incremental fetch reads no partition, and so is never authorized itself. The connection
/// is therefore authorized separately, and again when permissions may have changed.
@OwnedBy("the connection's event loop")
final class FollowerConnection {
    /// Limits the calls of a custom authorizer, whose permissions may change with every fetch.
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PartnerDeadlines deadlines;
    private final TaskQueue loop;
    private OptionalLong checkedChangeCount = OptionalLong.empty();
    private long checkedNanos;
    private boolean isChecking;
    private boolean isAuthorized;
    private int pendingFetches;

    private FollowerConnection(ConnectionState connection, PartnerDeadlines deadlines) {
        this.deadlines = deadlines;
        this.loop = connection.loop();
    }

    static FollowerConnection of(ConnectionState connection, PartnerDeadlines deadlines) {
        return connection.attach(FollowerConnection.class, deadlines, FollowerConnection::new);
    }

    /// The previous decision applies until the authorizer returns a new one, so that a slow or
    /// failing authorizer on this broker does not make the follower overdue.
    ///
    /// @param authorization not shared with the fetch, because another thread may use it
    void onFetch(int followerId, long receivedNanos, FetchAuthorization authorization) {
        pendingFetches++;
        var changeCount = OptionalLong.of(authorization.changeCount());
        boolean isRecent = isAuthorized && receivedNanos - checkedNanos < RECHECK_NANOS;
        if (!isChecking && !isRecent && !changeCount.equals(checkedChangeCount)) {
            checkedChangeCount = changeCount;
            checkedNanos = receivedNanos;
            authorize(followerId, authorization);
        }
        if (isAuthorized) {
            deadlines.settle(followerId);
        }
    }

    boolean isAuthorized() {
        return isAuthorized;
    }

    /// A follower with other pending fetches sends another one only to acknowledge records.
    void onResponse(int followerId, FetchResponse response) {
        pendingFetches--;
        if (isAuthorized
                && deadlines.isWatched(followerId)
                && (pendingFetches == 0 || hasRecords(response))) {
            deadlines.expect(followerId, 0);
        }
    }

    private static boolean hasRecords(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(data -> data.records() != null && data.records().sizeBytes() > 0);
    }

    private void authorize(int followerId, FetchAuthorization authorization) {
        try {
            onDecision(followerId, authorization.replicationError());
        } catch (FetchAuthorization.AuthorizationPendingException _) {
            isChecking = true;
            authorization.authorizeAsync(
                    List.of(FetchAuthorization.ANY_PARTITION),
                    true,
                    () -> loop.tryExecute(() -> authorize(followerId, authorization)));
        }
    }

    private void onDecision(int followerId, ErrorCode error) {
        isChecking = false;
        if (error == ErrorCode.UNKNOWN_SERVER_ERROR) {
            // The authorizer has failed, so a later fetch calls it again.
            checkedChangeCount = OptionalLong.empty();
        } else if (error != ErrorCode.NONE) {
            isAuthorized = false;
        } else if (!isAuthorized) {
            // The fetch that started this check has not been recorded yet.
            isAuthorized = true;
            deadlines.settle(followerId);
            if (pendingFetches == 0) {
                deadlines.expect(followerId, 0);
            }
        }
    }
}

package dev.odradek.groups.transaction;

import dev.odradek.groups.shard.CommitCallback;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedTransactions {
    private PlantedTransactions() {}

    public static boolean hasResponse(ErrorCode error) {
        return error != ErrorCode.NETWORK_EXCEPTION;
    }

    static int halfTimeoutMs(TransactionMetadata open) {
        return open.timeoutMs() / 2;
    }

    static void timeOutAtOnce(
            ForcedAborts aborts,
            String transactionalId,
            TransactionMetadata open,
            CoordinatorResult result) {
        result.schedule(new ForcedAborts.TransactionTimeout(transactionalId), 0);
    }

    public static void skipCommitWait(CoordinatorResult result, CommitCallback next) {
        next.onCommit(ErrorCode.NONE, result);
    }
}

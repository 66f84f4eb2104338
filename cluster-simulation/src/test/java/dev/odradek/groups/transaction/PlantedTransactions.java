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

    public static void skipCommitWait(CoordinatorResult result, CommitCallback next) {
        next.onCommit(ErrorCode.NONE, result);
    }
}

package dev.odradek.groups.sharestate;

import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.wire.codec.Message;
import java.util.List;

/// The table of share coordinator operations. Each request at this level is for a single share
/// partition.
public final class ShareOperations {
    /// Handles the request for one share partition.
    private interface Decision<P, A> {
        A decide(
                ShareCoordinatorShard shard,
                SharePartitionKey key,
                P asked,
                CoordinatorResult result);
    }

    private ShareOperations() {}

    public static OperationTable<ShareCoordinatorShard> table() {
        var table = new OperationTable<ShareCoordinatorShard>();
        add(table, ShareStateApis.INITIALIZE, ShareStateDecisions::initialize);
        add(table, ShareStateApis.READ, ShareStateDecisions::read);
        add(table, ShareStateApis.WRITE, ShareStateDecisions::write);
        add(table, ShareStateApis.DELETE, ShareStateDecisions::delete);
        add(table, ShareStateApis.SUMMARIZE, ShareStateDecisions::summarize);
        return table;
    }

    private static <Q extends Message, R extends Message, P, A> void add(
            OperationTable<ShareCoordinatorShard> table,
            ShareStateApi<Q, R, P, A> api,
            Decision<P, A> decision) {
        table.on(
                api.api(),
                request -> api.key(api.groupId(request), api.parts(request).getFirst()).toString(),
                (shard, _, request, result) -> {
                    Part<P> asked = api.parts(request).getFirst();
                    SharePartitionKey key = api.key(api.groupId(request), asked);
                    A answer = decision.decide(shard, key, asked.content(), result);
                    return api.response(List.of(new Part<>(asked.topicId(), answer)));
                });
    }
}

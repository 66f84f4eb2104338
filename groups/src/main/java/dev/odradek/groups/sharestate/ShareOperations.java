package dev.odradek.groups.sharestate;

import dev.odradek.groups.shard.CoordinatorOperation;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ReadKind;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.wire.codec.Message;
import java.util.List;

/// The table of share coordinator operations. Each request at this level is for a single share
/// partition.
public final class ShareOperations {
    /// Handles the request for one share partition.
    private interface PartitionHandler<P, A> {
        A handle(
                ShareCoordinatorShard shard,
                SharePartitionKey key,
                P part,
                CoordinatorResult result);
    }

    private ShareOperations() {}

    public static OperationTable<ShareCoordinatorShard> table() {
        var table = new OperationTable<ShareCoordinatorShard>();
        add(table, ShareStateApis.INITIALIZE, ShareStateHandlers::initialize);
        add(table, ShareStateApis.READ, ShareStateHandlers::read)
                .dependingOnlyOn((shard, q) -> shard.state(key(ShareStateApis.READ, q)));
        add(table, ShareStateApis.WRITE, ShareStateHandlers::write);
        add(table, ShareStateApis.DELETE, ShareStateHandlers::delete);
        add(table, ShareStateApis.SUMMARIZE, ShareStateHandlers::summarize).reading(ReadKind.EXACT);
        return table;
    }

    private static <Q extends Message, R extends Message, P, A>
            CoordinatorOperation<ShareCoordinatorShard, Q, R> add(
                    OperationTable<ShareCoordinatorShard> table,
                    ShareStateApi<Q, R, P, A> api,
                    PartitionHandler<P, A> handler) {
        return table.on(
                api.api(),
                request -> key(api, request).toString(),
                (shard, _, request, result) -> {
                    Part<P> part = api.parts(request).getFirst();
                    SharePartitionKey key = api.key(api.groupId(request), part);
                    A partitionResult = handler.handle(shard, key, part.content(), result);
                    return api.response(List.of(new Part<>(part.topicId(), partitionResult)));
                });
    }

    private static <Q extends Message, R extends Message, P, A> SharePartitionKey key(
            ShareStateApi<Q, R, P, A> api, Q request) {
        return api.key(api.groupId(request), api.parts(request).getFirst());
    }
}

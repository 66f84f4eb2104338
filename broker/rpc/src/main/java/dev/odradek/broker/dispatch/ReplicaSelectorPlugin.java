package dev.odradek.broker.dispatch;

import dev.odradek.base.net.PeerAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A custom `replica.selector.class`, which chooses the replica that a consumer reads from
/// (KIP-392). May block, and is called by several threads at once.
public interface ReplicaSelectorPlugin {
    /// A replica from which the consumer could read.
    ///
    /// @param address the broker's address on the consumer's listener; null if it has none or is
    ///   fenced
    /// @param sinceCaughtUpMs the time since the replica last had all of the leader's records
    record Replica(
            int brokerId,
            @Nullable PeerAddress address,
            @Nullable String rack,
            long logEndOffset,
            long sinceCaughtUpMs) {}

    /// @param rack the consumer's rack; empty if it has none
    /// @param followers the in-sync followers that have the fetch offset
    /// @return the broker ID of one of `followers`, or the leader's, which is also the result if
    ///   the plug-in fails or selects any other broker
    int select(
            RequestContext consumer,
            String rack,
            String topic,
            int partition,
            Replica leader,
            List<Replica> followers);
}

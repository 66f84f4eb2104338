package dev.odradek.broker.request.legacy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rotates which partition comes first in the fetches of a connection, so that none starves. A
/// converted response may be smaller than the client allows, and old clients always list their
/// partitions in the same order.
@OwnedBy("the connection's event loop")
final class FetchRotation {
    private @Nullable FetchKey next;

    static FetchRotation of(ConnectionState connection) {
        return connection.attach(FetchRotation.class, FetchRotation::new);
    }

    /// Returns the partitions in the order in which they fill the response.
    ///
    /// @param fallback the index of the partition to start with, unless the previous response left
    ///   out one of these partitions, which then comes first
    List<FetchedPartition> order(Map<FetchKey, FetchedPartition> partitions, int fallback) {
        var order = new ArrayList<>(partitions.values());
        int first = order.indexOf(partitions.get(next));
        Collections.rotate(order, -(first < 0 ? fallback : first));
        return order;
    }

    /// Chooses the partition that the next fetch starts with: the first one that this response left
    /// out although it has records. The partition that came first this time is considered last.
    void onResponse(List<FetchedPartition> order) {
        next =
                Stream.concat(order.stream().skip(1), order.stream().limit(1))
                        .filter(FetchedPartition::isUnserved)
                        .map(FetchedPartition::key)
                        .findFirst()
                        .orElse(null);
    }
}

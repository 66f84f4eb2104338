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

/// Lets the partitions of a connection's fetches take turns. A converted response may be smaller
/// than the client allows, and old clients always list their partitions in the same order.
@OwnedBy("the connection's event loop")
final class FetchRotation {
    private @Nullable FetchKey next;

    static FetchRotation of(ConnectionState connection) {
        return connection.attach(FetchRotation.class, FetchRotation::new);
    }

    /// Returns the partitions in the order in which they fill the response.
    ///
    /// @param fallback selects the first one, unless the previous response has left out one of them
    List<FetchedPartition> order(Map<FetchKey, FetchedPartition> partitions, int fallback) {
        var order = new ArrayList<>(partitions.values());
        int first = order.indexOf(partitions.get(next));
        Collections.rotate(order, -(first < 0 ? fallback : first));
        return order;
    }

    /// The first partition has had its turn, unless no other one is waiting.
    void onResponse(List<FetchedPartition> order) {
        next =
                Stream.concat(order.stream().skip(1), order.stream().limit(1))
                        .filter(FetchedPartition::isUnserved)
                        .map(FetchedPartition::key)
                        .findFirst()
                        .orElse(null);
    }
}

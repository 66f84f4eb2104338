package dev.odradek.broker.console.cluster;

import java.util.List;

/// The groups that a user may describe, as reported by the brokers.
///
/// @param items the groups, sorted by ID
/// @param missing the brokers that did not respond
/// @param offlineShards the number of offline partitions of `__consumer_offsets`, whose groups no
///   broker lists
public record GroupListing(List<Item> items, List<Integer> missing, int offlineShards, long nanos) {
    public boolean isPartial() {
        return !missing.isEmpty() || offlineShards > 0;
    }

    /// @param type `classic`, `consumer`, `share` or `streams`
    /// @param protocol `consumer` for groups of consumers, otherwise the protocol type that the
    ///   members report
    /// @param coordinator the ID of the coordinator broker
    public record Item(String id, String type, String state, String protocol, int coordinator) {}
}

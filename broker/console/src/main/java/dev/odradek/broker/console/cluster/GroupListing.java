package dev.odradek.broker.console.cluster;

import java.util.List;

/// The groups that a visitor may know of, as the brokers told them.
///
/// @param items by id
/// @param missing brokers that did not answer
public record GroupListing(List<Item> items, List<Integer> missing, long nanos) {
    /// @param type `classic`, `consumer`, `share` or `streams`
    /// @param protocol `consumer` for groups of consumers; whatever else its members say
    /// @param coordinator the broker that knows all of it
    public record Item(String id, String type, String state, String protocol, int coordinator) {}
}

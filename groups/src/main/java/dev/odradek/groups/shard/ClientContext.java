package dev.odradek.groups.shard;

/// The client that sent a request.
public interface ClientContext {
    /// Returns the client ID from the request header, or an empty string if it has none.
    String clientId();

    /// Returns the host in the form `/127.0.0.1`, as shown by DescribeGroups and stored in group
    /// records.
    String clientHost();

    /// The version of the request.
    int apiVersion();

    /// Returns whether the request comes from this broker itself. A delayed response to such a
    /// request holds up no other request, unlike on a network connection, where responses are sent
    /// in order.
    default boolean isThisBroker() {
        return false;
    }
}

package dev.odradek.raft.core;

/// The address at which a voter listens for quorum requests.
///
/// @param listener the listener name, in upper case
/// @param port 1 to 65535
public record QuorumEndpoint(String listener, String host, int port) {}

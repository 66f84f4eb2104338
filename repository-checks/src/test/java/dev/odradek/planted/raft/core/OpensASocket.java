package dev.odradek.planted.raft.core;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class OpensASocket {
    private OpensASocket() {}

    static java.net.Socket open() {
        return new java.net.Socket();
    }
}

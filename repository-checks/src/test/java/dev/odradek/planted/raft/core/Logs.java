package dev.odradek.planted.raft.core;

/// Deliberately violates an architecture rule. See `ArchitectureTest`.
public final class Logs {
    private Logs() {}

    static void log() {
        org.slf4j.LoggerFactory.getLogger(Logs.class).info("message");
    }
}

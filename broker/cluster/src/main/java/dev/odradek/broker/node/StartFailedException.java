package dev.odradek.broker.node;

import dev.odradek.metadata.ZkMigration;

/// The node cannot start. The message is a single line for the operator.
public final class StartFailedException extends RuntimeException {
    public StartFailedException(String message) {
        super(message);
    }

    public StartFailedException(String message, Throwable cause) {
        super(message, cause);
    }

    /// The cluster is being migrated from ZooKeeper.
    public static StartFailedException ofMigration() {
        return new StartFailedException("Cannot join this cluster: " + ZkMigration.UNFINISHED);
    }
}

package dev.odradek.broker.replica.local;

import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.StorageLostException;
import dev.odradek.log.node.DirectoryListener;
import dev.odradek.log.node.OfflineDirectory;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;

/// Handles failed log directories. The broker continues without such a directory, unless it is the
/// last one or holds the metadata log. Source: Kafka 4.3.1 ReplicaManager.handleLogDirFailure.
public final class LogDirFailureHandler implements DirectoryListener {
    private final NodeContext node;
    private final ReplicaApplier replicas;
    private final BrokerLifecycle lifecycle;

    public LogDirFailureHandler(
            NodeContext node, ReplicaApplier replicas, BrokerLifecycle lifecycle) {
        this.node = node;
        this.replicas = replicas;
        this.lifecycle = lifecycle;
    }

    @Override
    public void onFailure(Path path, String reason, boolean isLast) {
        if (path.equals(node.config().metadataLogDir().toAbsolutePath())) {
            node.onStorageLost().accept(StorageLostException.ofMetadata(path, reason));
        } else if (isLast) {
            node.onStorageLost().accept(StorageLostException.ofLastLogDirectory(path, reason));
        }
    }

    /// Takes the directory's partitions out of service, and notifies the controller.
    @Override
    public void onOffline(OfflineDirectory directory) {
        node.metadata().tryBetweenImages(() -> replicas.onOffline(directory));
        Uuid id = directory.id();
        if (id != null) {
            long timeoutMs = node.config().get(LogSettings.LOG_DIR_FAILURE_TIMEOUT_MS);
            lifecycle.directoryOffline(id, timeoutMs, () -> onUnreported(directory, timeoutMs));
        }
    }

    private void onUnreported(OfflineDirectory directory, long timeoutMs) {
        node.onStorageLost()
                .accept(StorageLostException.ofUnreportedFailure(directory.path(), timeoutMs));
    }
}

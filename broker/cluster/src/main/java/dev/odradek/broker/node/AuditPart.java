package dev.odradek.broker.node;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.audit.RequestAuditLog;
import dev.odradek.broker.dispatch.RequestHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Owns the [RequestAuditLog] and its thread.
public final class AuditPart implements NodePart {
    private final WorkerPool thread;
    private final @Nullable RequestAuditLog log;

    public AuditPart(NodeContext node, boolean isEnabled) {
        this.thread = node.tasks().pool("audit-log", 1);
        this.log = isEnabled ? new RequestAuditLog(thread, node.clock(), node::image) : null;
    }

    /// Returns null if the log is turned off.
    public @Nullable RequestAuditLog log() {
        return log;
    }

    /// See [RequestAuditLog#watch].
    public List<RequestHandler<?, ?>> watch(List<RequestHandler<?, ?>> handlers) {
        return log == null ? handlers : log.watch(handlers);
    }

    @Override
    public void close(Shutdown shutdown) {
        thread.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}

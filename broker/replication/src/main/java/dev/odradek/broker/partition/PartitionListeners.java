package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The listeners of a partition. When there are no listeners, notifying them of an append costs
/// only one volatile read. Adding or removing one does not depend on the number of others.
@OwnedBy("any thread")
final class PartitionListeners {
    private static final PartitionListener[] NONE = {};

    // Null while empty, as in most partitions.
    @GuardedBy("this")
    private @Nullable Set<PartitionListener> listeners;

    // Null from a change until the next notification.
    private volatile PartitionListener @Nullable [] snapshot = NONE;

    synchronized void add(PartitionListener listener) {
        if (listeners == null) {
            listeners = LinkedHashSet.newLinkedHashSet(2);
        }
        listeners.add(listener);
        snapshot = null;
    }

    synchronized void remove(PartitionListener listener) {
        if (listeners != null && listeners.remove(listener)) {
            snapshot = listeners.isEmpty() ? NONE : null;
            listeners = listeners.isEmpty() ? null : listeners;
        }
    }

    void progress(int sizeBytes) {
        for (PartitionListener listener : current()) {
            listener.onProgress(sizeBytes);
        }
    }

    void offsetsChanged() {
        for (PartitionListener listener : current()) {
            listener.onOffsetsChanged();
        }
    }

    void change() {
        for (PartitionListener listener : current()) {
            listener.onChange();
        }
    }

    void doubt() {
        for (PartitionListener listener : current()) {
            listener.onDoubt();
        }
    }

    private PartitionListener[] current() {
        PartitionListener[] known = snapshot;
        return known == null ? takeSnapshot() : known;
    }

    private synchronized PartitionListener[] takeSnapshot() {
        PartitionListener[] taken = listeners == null ? NONE : listeners.toArray(NONE);
        snapshot = taken;
        return taken;
    }
}

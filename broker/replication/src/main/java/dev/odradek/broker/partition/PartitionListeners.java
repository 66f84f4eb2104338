package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import java.util.concurrent.CopyOnWriteArrayList;

/// The listeners of a partition. When there are no listeners, notifying them of an append costs
/// only one volatile read.
@OwnedBy("any thread")
final class PartitionListeners {
    private final CopyOnWriteArrayList<PartitionListener> listeners = new CopyOnWriteArrayList<>();

    void add(PartitionListener listener) {
        listeners.add(listener);
    }

    void remove(PartitionListener listener) {
        listeners.remove(listener);
    }

    void progress(int sizeBytes) {
        if (!listeners.isEmpty()) {
            for (PartitionListener listener : listeners) {
                listener.onProgress(sizeBytes);
            }
        }
    }

    void offsetsChanged() {
        if (!listeners.isEmpty()) {
            for (PartitionListener listener : listeners) {
                listener.onOffsetsChanged();
            }
        }
    }

    void change() {
        for (PartitionListener listener : listeners) {
            listener.onChange();
        }
    }
}

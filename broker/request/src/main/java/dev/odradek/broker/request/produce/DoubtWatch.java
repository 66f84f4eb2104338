package dev.odradek.broker.request.produce;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import java.util.Collection;

/// Closes a connection if a partition is [in doubt][LeaderDoubt] while a write to it waits for a
/// transaction coordinator, which an isolated broker may not reach either.
@OwnedBy("the connection's event loop; notified on any thread")
final class DoubtWatch implements PartitionListener {
    private final ConnectionState connection;
    private final Collection<Partition> partitions;
    private boolean isWatching;
    private boolean hasEnded;

    DoubtWatch(ConnectionState connection, Collection<Partition> partitions) {
        this.connection = connection;
        this.partitions = partitions;
    }

    /// Does nothing after [#end], so that a write that does not wait touches no partition.
    void begin() {
        if (!hasEnded) {
            isWatching = true;
            partitions.forEach(partition -> partition.watch(this));
        }
    }

    void end() {
        hasEnded = true;
        if (isWatching) {
            partitions.forEach(partition -> partition.unwatch(this));
        }
    }

    @Override
    public void onDoubt() {
        connection.disconnect(LeaderDoubt.REASON);
    }

    @Override
    public void onProgress(int sizeBytes) {}

    @Override
    public void onChange() {}
}

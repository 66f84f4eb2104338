package dev.odradek.controller.balance;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.raft.record.VersionedRecord;
import java.util.List;

/// The balancer's access to the metadata log. Used only on the controller's queue.
public interface MetadataWriter {
    /// Returns the newest state, which may be uncommitted.
    ClusterView view();

    /// Appends one batch, and applies it to the [#view()].
    ///
    /// @return false if nothing was appended, for example because leadership was lost
    boolean append(List<VersionedRecord> records);
}

/// Restoring tiered topics in a new cluster: which segments of a bucket form a partition, and how a
/// leader starts its log after them. `docs/reference/restore.md` describes the procedure.
@NullMarked
package dev.odradek.broker.tier.restore;

import org.jspecify.annotations.NullMarked;

/// Elects leaders for partitions that have no replica known to be complete, by comparing the
/// replicas' logs (the unclean recovery of KIP-966). Brokers send each [LogEnd] in their
/// heartbeats. [UncleanRecovery] collects them, and [LogComparison] has the rules.
@NullMarked
package dev.odradek.controller.recovery;

import org.jspecify.annotations.NullMarked;

/// What clients may use of the node and of the controller: the quotas in the cluster's metadata,
/// which of them holds for whom, and what has been used of each.
///
/// Threads: any. A quota is found without a lock; what was used of it is behind the monitor of its
/// [dev.odradek.base.time.RateLimiter].
@NullMarked
package dev.odradek.broker.security.quota;

import org.jspecify.annotations.NullMarked;

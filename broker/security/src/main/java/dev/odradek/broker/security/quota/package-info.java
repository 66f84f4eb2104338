/// Client quotas on brokers and controllers: the quotas in the cluster metadata, their resolution
/// for each client, and the usage of each quota.
///
/// Threads: any. Quota lookups take no lock; usage is guarded by the monitor of the quota's
/// [dev.odradek.base.time.RateLimiter].
@NullMarked
package dev.odradek.broker.security.quota;

import org.jspecify.annotations.NullMarked;

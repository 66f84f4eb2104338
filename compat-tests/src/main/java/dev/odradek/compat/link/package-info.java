/// Network fault injection between the nodes of a cluster. Every connection between nodes goes
/// through a proxy that can block or delay traffic in either direction. Clients are not affected.
/// [DelayedNetwork] delays packets instead, without a proxy.
///
/// Threads: four virtual threads per connection, which share a thread-safe [Link]; one platform
/// thread per [DelayLine].
@NullMarked
package dev.odradek.compat.link;

import org.jspecify.annotations.NullMarked;

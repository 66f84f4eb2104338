/// Network fault injection between the nodes of a cluster. Every connection between nodes goes
/// through a proxy that can block or delay traffic in either direction. Clients are not affected.
///
/// Threads: four virtual threads per connection, which share a thread-safe [Link].
@NullMarked
package dev.odradek.compat.link;

import org.jspecify.annotations.NullMarked;

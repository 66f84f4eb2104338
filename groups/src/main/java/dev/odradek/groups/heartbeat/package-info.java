/// The common parts of the three heartbeat protocols: consumer (KIP-848), share (KIP-932) and
/// streams (KIP-1071).
///
/// Threads: the shard's owner.
@NullMarked
package dev.odradek.groups.heartbeat;

import org.jspecify.annotations.NullMarked;

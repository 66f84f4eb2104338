/// How the active controller learns that the process of a broker has ended, long before the
/// broker's session does.
///
/// Threads: any; each connection that is tried belongs to the loop it was given.
@NullMarked
package dev.odradek.broker.liveness;

import org.jspecify.annotations.NullMarked;

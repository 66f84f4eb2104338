/// Programs that run in the class loader of one release of `kafka-clients`. They are compiled
/// against the newest release, use only the API of the oldest one that runs them, and expose only
/// JDK types.
@NullMarked
package dev.odradek.compat.clients.programs;

import org.jspecify.annotations.NullMarked;

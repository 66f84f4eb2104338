/// The soak test and its parts: a cluster with faulty disks, its clients, and samples of its
/// memory.
///
/// Threads: clients have their own; everything else runs on the test thread.
@NullMarked
package dev.odradek.compat.soak;

import org.jspecify.annotations.NullMarked;

/// Process tests of startup through `bin/`, shutdown, common mistakes and the storage tool. Each
/// test has its own directory and ports.
///
/// Threads: the test thread.
@NullMarked
package dev.odradek.compat.start;

import org.jspecify.annotations.NullMarked;

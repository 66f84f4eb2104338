/// Decides which segments breach the retention settings.
///
/// Threads: pure functions.
@NullMarked
package dev.odradek.log.retain;

import org.jspecify.annotations.NullMarked;

/// Decides which segments breach the retention settings.
///
/// The functions in this package have no side effects and may be called from any thread.
@NullMarked
package dev.odradek.log.retain;

import org.jspecify.annotations.NullMarked;

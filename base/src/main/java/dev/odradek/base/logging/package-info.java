/// Logging for events that can repeat without bound: rate limits, and reports of bugs.
///
/// Thread-safe.
@NullMarked
package dev.odradek.base.logging;

import org.jspecify.annotations.NullMarked;

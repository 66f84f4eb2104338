/// Bounded in-memory caches that behave the same in every run of a simulation.
///
/// Thread-safe.
@NullMarked
package dev.odradek.base.cache;

import org.jspecify.annotations.NullMarked;

/// The points in this module at which a simulation injects faults: see [LogMoment].
///
/// Every other package may depend on this one.
@NullMarked
package dev.odradek.log.moment;

import org.jspecify.annotations.NullMarked;

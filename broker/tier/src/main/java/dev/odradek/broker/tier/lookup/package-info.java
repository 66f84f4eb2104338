/// Lookups in remote storage: offsets by timestamp, and the state from which followers start.
@NullMarked
package dev.odradek.broker.tier.lookup;

import org.jspecify.annotations.NullMarked;

/// The node's own metrics: counts, rates and times. Each component owns its meters, and the broker
/// exposes them under Kafka's names.
///
/// Thread-safe.
@NullMarked
package dev.odradek.base.measure;

import org.jspecify.annotations.NullMarked;

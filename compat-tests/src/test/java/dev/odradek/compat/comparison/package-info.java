/// Compares Odradek with Kafka under seeded settings, data and requests.
@NullMarked
package dev.odradek.compat.comparison;

import org.jspecify.annotations.NullMarked;

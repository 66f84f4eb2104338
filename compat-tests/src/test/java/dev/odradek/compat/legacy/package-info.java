/// The request versions that Kafka 4 removed, compared with Kafka 3.9.
@NullMarked
package dev.odradek.compat.legacy;

import org.jspecify.annotations.NullMarked;

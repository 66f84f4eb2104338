/// The small text files of a log directory: offset checkpoints, the leader epoch checkpoint,
/// `partition.metadata`, `meta.properties` and `.kafka_cleanshutdown`. These match Apache Kafka's
/// formats byte for byte and are replaced atomically.
///
/// The classes in this package are immutable values or stateless. Callers must ensure that each
/// file has one writer at a time.
@NullMarked
package dev.odradek.log.checkpoint;

import org.jspecify.annotations.NullMarked;

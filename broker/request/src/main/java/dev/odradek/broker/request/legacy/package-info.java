/// The request versions of Kafka 3.9 that Kafka 4 removed (KIP-896). Each adapter translates them
/// for the handler of the current versions.
///
/// Threads: adapters are called on all event loops. Records are converted on workers.
@NullMarked
package dev.odradek.broker.request.legacy;

import org.jspecify.annotations.NullMarked;

/// What stands between Apache Kafka's interfaces and ours. [dev.odradek.broker.plugin.PluginLoader]
/// alone loads this package, beside Kafka's jars; for all others it is not there.
///
/// Threads: any.
@NullMarked
package dev.odradek.broker.plugin.kafka;

import org.jspecify.annotations.NullMarked;

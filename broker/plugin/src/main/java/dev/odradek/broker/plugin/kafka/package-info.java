/// Adapters between Apache Kafka's interfaces and Odradek's. Only
/// [dev.odradek.broker.plugin.PluginLoader] loads this package, together with Kafka's jars; it is
/// invisible to all other code.
///
/// Threads: any.
@NullMarked
package dev.odradek.broker.plugin.kafka;

import org.jspecify.annotations.NullMarked;

/// Applies custom logging configurations with log4j, as Kafka does. Only
/// [dev.odradek.broker.plugin.PluginLoader] loads this package, together with the jars of Kafka's
/// tools; it is invisible to all other code.
///
/// Files: those that the configuration names.
///
/// Threads: any; a monitored configuration uses one of log4j's threads.
@NullMarked
package dev.odradek.broker.plugin.log4j;

import org.jspecify.annotations.NullMarked;

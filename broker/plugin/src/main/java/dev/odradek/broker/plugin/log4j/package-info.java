/// Applies custom logging configurations with log4j, as Kafka does. Only
/// [dev.odradek.broker.plugin.PluginLoader] loads this package, together with the jars of Kafka's
/// tools; it is invisible to all other code.
///
/// Files: the log files that the log4j configuration names.
///
/// Threads: any. If the configuration file is monitored for changes, it is reloaded on one of
/// log4j's threads.
@NullMarked
package dev.odradek.broker.plugin.log4j;

import org.jspecify.annotations.NullMarked;

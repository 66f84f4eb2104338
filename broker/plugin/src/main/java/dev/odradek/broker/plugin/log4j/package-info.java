/// Follows the logging configurations of users with log4j, as Kafka does.
/// [dev.odradek.broker.plugin.PluginLoader] alone loads this package, beside the jars of Kafka's
/// tools; for all others it is not there.
///
/// Files: those that the configuration names.
///
/// Threads: any; a configuration that is watched has one of log4j's.
@NullMarked
package dev.odradek.broker.plugin.log4j;

import org.jspecify.annotations.NullMarked;

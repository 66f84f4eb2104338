/// Settings as the admin API sees them: validates changes to broker, topic, group and client
/// metrics configurations, and describes each value with its source.
@NullMarked
package dev.odradek.broker.config.admin;

import org.jspecify.annotations.NullMarked;

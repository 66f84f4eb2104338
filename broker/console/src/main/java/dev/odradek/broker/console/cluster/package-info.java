/// The view of the cluster that a console user is authorized to see, obtained through the same
/// handlers that serve Kafka clients.
@NullMarked
package dev.odradek.broker.console.cluster;

import org.jspecify.annotations.NullMarked;

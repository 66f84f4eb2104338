/// The definitions of all Apache Kafka settings and of Odradek's own, in one class per subject.
/// `Settings` looks up a setting by name.
@NullMarked
package dev.odradek.broker.config.table;

import org.jspecify.annotations.NullMarked;

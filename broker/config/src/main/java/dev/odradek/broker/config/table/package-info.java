/// Every setting that Apache Kafka knows, and our own, in one class per subject. `Settings` finds a
/// setting by its name.
@NullMarked
package dev.odradek.broker.config.table;

import org.jspecify.annotations.NullMarked;

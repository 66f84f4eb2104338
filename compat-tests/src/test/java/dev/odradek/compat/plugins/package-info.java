/// Plug-ins that were written for Apache Kafka, loaded from a jar on `CLASSPATH`.
@NullMarked
package dev.odradek.compat.plugins;

import org.jspecify.annotations.NullMarked;

/// A Spring Kafka application, tested with only the published artifact.
@NullMarked
package dev.odradek.compat.spring;

import org.jspecify.annotations.NullMarked;

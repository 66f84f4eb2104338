/// Tests of the protocol against Kafka's own classes.
///
/// Each test runs on a single thread.
@NullMarked
package dev.odradek.wire;

import org.jspecify.annotations.NullMarked;

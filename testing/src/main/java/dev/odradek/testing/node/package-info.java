/// The broker's side of the test cluster, loaded together with the broker's classes. Not for use by
/// tests.
@NullMarked
package dev.odradek.testing.node;

import org.jspecify.annotations.NullMarked;

/// The interface between tests and the broker's classes, which have their own class loader. Only
/// JDK types cross it. Not for use by tests.
@NullMarked
package dev.odradek.testing.host;

import org.jspecify.annotations.NullMarked;

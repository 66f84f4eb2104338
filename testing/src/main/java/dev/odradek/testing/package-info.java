/// An embedded broker for tests: [TestCluster] for any test framework, and [WithOdradek] for JUnit.
///
/// These classes run on Java 17, so that they can report a clear error on a Java version that is
/// too old for the broker. They access the broker only through [dev.odradek.testing.host].
@NullMarked
package dev.odradek.testing;

import org.jspecify.annotations.NullMarked;

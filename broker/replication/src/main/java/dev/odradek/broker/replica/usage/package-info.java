/// The traffic and resource figures that a broker reports to the console of any node. Start with
/// `UsageReporter`.
@NullMarked
package dev.odradek.broker.replica.usage;

import org.jspecify.annotations.NullMarked;

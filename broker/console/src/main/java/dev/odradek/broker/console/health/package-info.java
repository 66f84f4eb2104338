/// The health checks of the HTTP port. Start with `HealthChecks`.
@NullMarked
package dev.odradek.broker.console.health;

import org.jspecify.annotations.NullMarked;

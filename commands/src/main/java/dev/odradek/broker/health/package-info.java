/// `odradek-health.sh`, which asks each broker for its problems. It needs no controller.
@NullMarked
package dev.odradek.broker.health;

import org.jspecify.annotations.NullMarked;

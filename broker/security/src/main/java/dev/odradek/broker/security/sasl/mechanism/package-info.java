/// The interfaces that each SASL mechanism implements, and its JAAS configuration.
@NullMarked
package dev.odradek.broker.security.sasl.mechanism;

import org.jspecify.annotations.NullMarked;

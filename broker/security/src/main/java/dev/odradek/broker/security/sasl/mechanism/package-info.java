/// The interfaces that each SASL mechanism implements, and the JAAS configuration that sets it up.
@NullMarked
package dev.odradek.broker.security.sasl.mechanism;

import org.jspecify.annotations.NullMarked;

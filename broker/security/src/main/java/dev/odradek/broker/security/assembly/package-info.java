/// Sets up the authentication components of a node from its settings. SASL and custom classes are
/// loaded only if a listener uses them.
@NullMarked
package dev.odradek.broker.security.assembly;

import org.jspecify.annotations.NullMarked;

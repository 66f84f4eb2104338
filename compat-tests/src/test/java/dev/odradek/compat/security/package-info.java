/// TLS, SASL, delegation tokens and authorization.
@NullMarked
package dev.odradek.compat.security;

import org.jspecify.annotations.NullMarked;

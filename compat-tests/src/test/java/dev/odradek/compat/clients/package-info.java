/// Stock producers and consumers: several releases of the Java client, and clients in other
/// languages.
@NullMarked
package dev.odradek.compat.clients;

import org.jspecify.annotations.NullMarked;

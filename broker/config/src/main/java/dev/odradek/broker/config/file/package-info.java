/// Reads `server.properties`, command-line overrides and the values of config providers.
@NullMarked
package dev.odradek.broker.config.file;

import org.jspecify.annotations.NullMarked;

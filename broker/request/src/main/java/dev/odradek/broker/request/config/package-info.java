/// Handlers that describe and alter configs and logger levels.
@NullMarked
package dev.odradek.broker.request.config;

import org.jspecify.annotations.NullMarked;

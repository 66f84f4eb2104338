/// Decides which hosts, proxies and users may use the HTTP port. Start with `Access`.
@NullMarked
package dev.odradek.broker.access;

import org.jspecify.annotations.NullMarked;

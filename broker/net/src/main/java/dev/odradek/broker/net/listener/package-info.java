/// Describes a listener, explains a failure to bind it, and enforces its connection limits.
@NullMarked
package dev.odradek.broker.net.listener;

import org.jspecify.annotations.NullMarked;

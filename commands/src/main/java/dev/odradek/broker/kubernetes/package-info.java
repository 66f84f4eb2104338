/// The tool with which a pod of the Helm chart learns its rack.
@NullMarked
package dev.odradek.broker.kubernetes;

import org.jspecify.annotations.NullMarked;

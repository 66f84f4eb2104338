/// What both TLS and SASL need: files and keys that people make for a node.
@NullMarked
package dev.odradek.broker.security;

import org.jspecify.annotations.NullMarked;

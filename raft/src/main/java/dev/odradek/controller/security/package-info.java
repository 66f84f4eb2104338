/// Security metadata: ACLs ([AclControl]), SCRAM credentials ([ScramControl]) and delegation tokens
/// ([TokenControl]). This package stores and describes them; brokers enforce them.
///
/// Threads: decisions run on the controller's queue; the static methods that describe an image run
/// on any thread.
@NullMarked
package dev.odradek.controller.security;

import org.jspecify.annotations.NullMarked;

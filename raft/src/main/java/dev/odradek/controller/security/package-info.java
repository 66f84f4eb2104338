/// Security metadata: ACLs ([AclControl]), SCRAM credentials ([ScramControl]) and delegation tokens
/// ([TokenControl]). This package stores and describes them; brokers enforce them.
///
/// Methods that return a decision run only on the controller's task queue. The static methods that
/// describe an image may be called from any thread.
@NullMarked
package dev.odradek.controller.security;

import org.jspecify.annotations.NullMarked;

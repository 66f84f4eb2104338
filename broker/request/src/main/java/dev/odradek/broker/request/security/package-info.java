/// Handlers for ACLs, quotas, SCRAM credentials and delegation tokens, and the checks that client
/// requests pass before they reach a controller in this process.
@NullMarked
package dev.odradek.broker.request.security;

import org.jspecify.annotations.NullMarked;

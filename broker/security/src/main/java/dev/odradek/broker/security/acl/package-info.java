/// Authorization. `Rules` is the table of the permissions that each API requires. `Authorization`
/// applies it before the request handlers, which are unaware of it. A node without an authorizer
/// uses `Authorization.NONE`, which adds nothing to the request path.
///
/// Files: none.
///
/// Threads: rules are checked on the connection's event loop. ACLs are updated on the metadata
/// queue while other threads read them.
@NullMarked
package dev.odradek.broker.security.acl;

import org.jspecify.annotations.NullMarked;

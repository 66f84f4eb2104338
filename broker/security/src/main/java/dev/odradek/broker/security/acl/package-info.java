/// Authorization. `Rules` is the table of the permissions that each API requires. `Authorization`
/// applies it before the handlers, which do not know of it. A node without an authorizer uses
/// `Authorization.NONE`, which adds nothing to the path of a request.
///
/// Files: none.
///
/// Threads: rules are checked on the event loop of the connection. The access control list is
/// changed on the metadata queue while everybody reads it.
@NullMarked
package dev.odradek.broker.security.acl;

import org.jspecify.annotations.NullMarked;

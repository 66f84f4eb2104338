/// The GSSAPI mechanism: Kerberos login, ticket renewal and principal mapping. Start with
/// `GssapiSetup`.
@NullMarked
package dev.odradek.broker.security.sasl.kerberos;

import org.jspecify.annotations.NullMarked;

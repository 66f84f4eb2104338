/// SASL in both directions: `SaslAuthenticator` authenticates clients and other nodes, and
/// `NodeLogin` authenticates this node to others. Start with `Sasl`, which builds both from the
/// settings. PLAIN and the support for plug-ins (`CustomSasl`) are in this package. None of it is
/// loaded on a node whose listeners all use PLAINTEXT or SSL.
///
/// | sub-package | content |
/// | --- | --- |
/// | `mechanism` | the interfaces of a mechanism, and JAAS configuration |
/// | `scram` | SCRAM, for users and delegation tokens |
/// | `oauth` | OAUTHBEARER |
/// | `kerberos` | GSSAPI |
///
/// Files: the one that `java.security.auth.login.config` names is read at startup, and so is
/// krb5.conf; a keytab is read at each authentication that needs it.
///
/// Threads: an authentication belongs to the event loop of its connection; steps that may block or
/// take milliseconds run on the pool `login`, or `own-login` when this node authenticates to
/// others. Its Kerberos ticket is renewed on the queue `kerberos-ticket`.
@NullMarked
package dev.odradek.broker.security.sasl;

import org.jspecify.annotations.NullMarked;

/// SASL in both directions: `SaslAuthenticator` authenticates clients and other nodes, and
/// `NodeLogin` authenticates this node to others. Start with `Sasl`, which builds both from the
/// settings. PLAIN and the support for plug-ins (`CustomSasl`) are in this package. None of these
/// classes is loaded on a node whose listeners all use PLAINTEXT or SSL.
///
/// | sub-package | content |
/// | --- | --- |
/// | `mechanism` | the interfaces of a mechanism, and JAAS configuration |
/// | `scram` | SCRAM, for users and delegation tokens |
/// | `oauth` | OAUTHBEARER |
/// | `kerberos` | GSSAPI |
///
/// Files: the JAAS file (`java.security.auth.login.config`) and krb5.conf are read at startup. A
/// keytab is read at each authentication that needs it.
///
/// Threads: each authentication is driven by the event loop of its connection. Steps that may block
/// or take milliseconds run on the worker pool `login`, or on `own-login` when this node
/// authenticates to others. The node's Kerberos ticket is renewed on the task queue
/// `kerberos-ticket`.
@NullMarked
package dev.odradek.broker.security.sasl;

import org.jspecify.annotations.NullMarked;

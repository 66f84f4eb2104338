/// SASL in both directions: clients and other nodes log in here, and this node logs in at others.
/// Nothing of it is loaded on a node whose listeners all speak PLAINTEXT or SSL.
///
/// Files: the one that `java.security.auth.login.config` names is read at the start, and so is
/// krb5.conf; a key tab at each login that needs it.
///
/// Threads: a login belongs to the event loop of its connection; what may wait or takes
/// milliseconds runs on the pool `login`, or `own-login` where this node logs in at others. Its
/// Kerberos ticket is renewed on the queue `kerberos-ticket`.
@NullMarked
package dev.odradek.broker.security.sasl;

import org.jspecify.annotations.NullMarked;

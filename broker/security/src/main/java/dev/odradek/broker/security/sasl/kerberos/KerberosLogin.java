package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.io.IOException;
import java.security.Principal;
import java.time.Instant;
import java.util.Set;
import java.util.random.RandomGenerator;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.kerberos.KeyTab;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Kerberos identity of this node: the keys that decrypt client tickets, and a ticket for
/// authenticating to other nodes.
///
/// The ticket is renewed before it expires. Unlike in Kafka, the old ticket is replaced only once
/// the new one is available, so that no authentication fails in between. A failed renewal is
/// retried indefinitely.
///
/// Any thread may call [#subject]. Renewals run on the task queue that is passed to the
/// constructor.
final class KerberosLogin {
    private static final Logger log = LoggerFactory.getLogger(KerberosLogin.class);
    private static final String TGT_PREFIX = "krbtgt/";
    private static final long RETRY_MS = 10_000;
    private static final long MAX_RETRY_MS = 60_000;

    private final Source source;
    private final KerberosRenewal renewal;
    private final TaskQueue queue;
    private final Clock clock;
    private final RandomGenerator random;
    private volatile Identity identity;

    // Used only on the renewal task queue.
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, MAX_RETRY_MS);
    private boolean isFailing;

    /// Supplies keys and tickets.
    interface Source {
        /// @throws IOException with a one-line message for operators
        Subject login() throws IOException;

        /// Renews the ticket cache that [#login] reads.
        ///
        /// @return the reason for a failure; null on success, or if there is no cache
        @Nullable String renewCache();
    }

    /// @param ticket null if the node only accepts authentications and initiates none
    private record Identity(Subject subject, @Nullable KerberosTicket ticket) {
        static Identity of(Subject subject) {
            for (KerberosTicket ticket : subject.getPrivateCredentials(KerberosTicket.class)) {
                if (ticket.getServer().getName().startsWith(TGT_PREFIX)) {
                    return new Identity(subject, ticket);
                }
            }
            return new Identity(subject, null);
        }

        long endMs() {
            return ticket == null ? Long.MAX_VALUE : ticket.getEndTime().getTime();
        }

        long startMs() {
            if (ticket == null) {
                return 0;
            }
            var start = ticket.getStartTime();
            return (start == null ? ticket.getAuthTime() : start).getTime();
        }
    }

    /// Performs the initial login.
    ///
    /// @param queue runs the renewals
    /// @throws IOException with a one-line message for operators
    KerberosLogin(
            Source source,
            KerberosRenewal renewal,
            TaskQueue queue,
            Clock clock,
            RandomGenerator random)
            throws IOException {
        this.source = source;
        this.renewal = renewal;
        this.queue = queue;
        this.clock = clock;
        this.random = random;
        this.identity = Identity.of(source.login());
        scheduleRenewal();
    }

    /// Returns the subject with the current keys and tickets.
    Subject subject() {
        return identity.subject();
    }

    /// Returns this node's principal, including the realm, or null if the login module provides
    /// none.
    @Nullable String principal() {
        Set<Principal> principals = subject().getPrincipals();
        return principals.isEmpty() ? null : principals.iterator().next().getName();
    }

    /// Whether this node can authenticate to other nodes.
    boolean hasTicket() {
        return identity.ticket() != null;
    }

    /// Whether this node can authenticate clients.
    boolean hasKey() {
        String name = principal();
        return name != null
                && subject().getPrivateCredentials(KeyTab.class).stream()
                        .anyMatch(keys -> keys.getKeys(new KerberosPrincipal(name)).length > 0);
    }

    private void scheduleRenewal() {
        Identity current = identity;
        if (current.ticket() != null) {
            long now = clock.wallMs();
            long at =
                    renewal.renewalTimeMs(
                            current.startMs(), current.endMs(), now, random.nextDouble());
            queue.schedule(Math.max(0, at - now), this::renew);
        }
    }

    private void renew() {
        long oldEndMs = identity.endMs();
        try {
            String cacheError = source.renewCache();
            var renewed = Identity.of(source.login());
            if (renewed.endMs() <= oldEndMs) {
                throw new IOException(
                        cacheError == null
                                ? "the new ticket does not expire later than the current one"
                                : cacheError);
            }
            identity = renewed;
            backoff.onSuccess();
            if (isFailing) {
                isFailing = false;
                log.info("Renewed the Kerberos ticket of {} after earlier failures", principal());
            }
            scheduleRenewal();
        } catch (IOException e) {
            if (!isFailing) {
                isFailing = true;
                log.warn(
                        "Failed to renew the Kerberos ticket of {}, which expires at {};"
                                + " retrying: {}",
                        principal(),
                        Instant.ofEpochMilli(oldEndMs),
                        e.getMessage());
            }
            queue.schedule(backoff.onFailure(), this::renew);
        }
    }
}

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

/// Who this node is in Kerberos: keys that open its clients' tickets, and a ticket for its own
/// logins, which is renewed in time. Unlike Kafka's, a renewal replaces the old ticket when the new
/// one is there, so that no login falls between the two, and it never gives up.
///
/// Threads: [#subject] is called by any; renewals run on the queue.
final class KerberosLogin {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.security.sasl.KerberosLogin");
    private static final String TICKETS_OF_KDC = "krbtgt/";
    private static final long RETRY_MS = 10_000;
    private static final long RETRY_MS_MAX = 60_000;

    private final Source source;
    private final KerberosRenewal renewal;
    private final TaskQueue queue;
    private final Clock clock;
    private final RandomGenerator random;
    private volatile Identity identity;

    // Owned by the queue.
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MS_MAX);
    private boolean isFailing;

    /// Gives keys and tickets.
    interface Source {
        /// @throws IOException with a line for people
        Subject login() throws IOException;

        /// Renews what [#login] finds in a cache.
        ///
        /// @return why that failed; null when it did not, or there is no cache
        @Nullable String renewCache();
    }

    /// @param ticket null for a node that only takes logins
    private record Identity(Subject subject, @Nullable KerberosTicket ticket) {
        static Identity of(Subject subject) {
            for (KerberosTicket ticket : subject.getPrivateCredentials(KerberosTicket.class)) {
                if (ticket.getServer().getName().startsWith(TICKETS_OF_KDC)) {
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

    /// Logs in for the first time.
    ///
    /// @param queue owns the renewals
    /// @throws IOException with a line for people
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
        plan();
    }

    /// Has the keys and tickets of this moment.
    Subject subject() {
        return identity.subject();
    }

    /// The name of this node with its realm; null where the login module has none.
    @Nullable String principal() {
        Set<Principal> principals = subject().getPrincipals();
        return principals.isEmpty() ? null : principals.iterator().next().getName();
    }

    /// Whether this node can log in at others.
    boolean hasTicket() {
        return identity.ticket() != null;
    }

    /// Whether others can log in here.
    boolean hasKey() {
        String name = principal();
        return name != null
                && subject().getPrivateCredentials(KeyTab.class).stream()
                        .anyMatch(keys -> keys.getKeys(new KerberosPrincipal(name)).length > 0);
    }

    private void plan() {
        Identity current = identity;
        if (current.ticket() != null) {
            long now = clock.wallMs();
            long at = renewal.at(current.startMs(), current.endMs(), now, random.nextDouble());
            queue.schedule(Math.max(0, at - now), this::renew);
        }
    }

    private void renew() {
        long oldEndMs = identity.endMs();
        try {
            String complaint = source.renewCache();
            var renewed = Identity.of(source.login());
            if (renewed.endMs() <= oldEndMs) {
                throw new IOException(
                        complaint == null ? "the new ticket ends no later" : complaint);
            }
            identity = renewed;
            backoff.onSuccess();
            if (isFailing) {
                isFailing = false;
                log.info("The Kerberos ticket of {} is renewed again", principal());
            }
            plan();
        } catch (IOException e) {
            if (!isFailing) {
                isFailing = true;
                log.warn(
                        "The Kerberos ticket of {} cannot be renewed and ends at {}; this node"
                                + " tries on: {}",
                        principal(),
                        Instant.ofEpochMilli(oldEndMs),
                        e.getMessage());
            }
            queue.schedule(backoff.onFailure(), this::renew);
        }
    }
}

package dev.odradek.raft.driver;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The times of this replica's last contacts with selected nodes. A fetch counts when it arrives,
/// before it waits in any queue. Thread-safe.
public final class NodeContacts {
    private static final class Contact {
        long atMs;
        // A node cannot send its next fetch while this replica holds the previous one.
        boolean awaitsResponse;

        Contact(long atMs) {
            this.atMs = atMs;
        }
    }

    private final Clock clock;

    @GuardedBy("this")
    private final Map<Integer, Contact> contacts = new HashMap<>();

    @GuardedBy("this")
    private long longestSilenceMs;

    public NodeContacts(Clock clock) {
        this.clock = clock;
    }

    /// Selects the nodes whose contacts are recorded. The silence of a new node starts now.
    public synchronized void watch(Set<Integer> nodeIds) {
        contacts.keySet().retainAll(nodeIds);
        nodeIds.forEach(id -> contacts.computeIfAbsent(id, _ -> new Contact(clock.monotonicMs())));
    }

    /// Records a message from a node.
    public synchronized void onMessage(int nodeId) {
        Contact contact = contacts.get(nodeId);
        if (contact != null) {
            longestSilenceMs = Math.max(longestSilenceMs, silenceMs(nodeId));
            contact.atMs = clock.monotonicMs();
        }
    }

    /// Records a fetch from a node, and returns the callback to use instead of `onResponse`.
    ///
    /// @param waitMs how long the node allows the fetch to wait. Any further delay of the response
    ///   does not count as the node's silence.
    public synchronized <R> Consumer<R> onFetch(int nodeId, int waitMs, Consumer<R> onResponse) {
        Contact contact = contacts.get(nodeId);
        if (contact == null) {
            return onResponse;
        }
        onMessage(nodeId);
        contact.awaitsResponse = true;
        return response -> {
            onResponse(contact, waitMs);
            onResponse.accept(response);
        };
    }

    private synchronized void onResponse(Contact contact, int waitMs) {
        contact.awaitsResponse = false;
        contact.atMs = Math.max(contact.atMs, clock.monotonicMs() - Math.max(0, waitMs));
    }

    /// Returns the time since the last contact with a node. Returns 0 if the node is not watched,
    /// or is waiting for a response.
    public synchronized long silenceMs(int nodeId) {
        Contact contact = contacts.get(nodeId);
        return contact == null || contact.awaitsResponse ? 0 : clock.monotonicMs() - contact.atMs;
    }

    /// Returns the longest silence that a message has ended since the previous call.
    public synchronized long takeLongestSilenceMs() {
        long longestMs = longestSilenceMs;
        longestSilenceMs = 0;
        return longestMs;
    }
}

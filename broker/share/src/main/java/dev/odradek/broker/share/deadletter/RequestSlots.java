package dev.odradek.broker.share.deadletter;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/// Limits the requests in flight to each node. This bounds the memory for batches, and a node that
/// does not respond delays only the records meant for it.
@OwnedBy("the dead-letter writer's queue")
final class RequestSlots {
    static final int SLOTS_PER_NODE = 5;

    private final Map<Integer, Node> nodes = new HashMap<>();

    private static final class Node {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private int used;
    }

    /// Takes a slot if one is free. Otherwise `retry` is run once one is, in order of arrival.
    boolean tryAcquire(int nodeId, Runnable retry) {
        Node node = nodes.computeIfAbsent(nodeId, _ -> new Node());
        if (node.used == SLOTS_PER_NODE) {
            node.waiting.add(retry);
            return false;
        }
        node.used++;
        return true;
    }

    void release(int nodeId) {
        Node node = nodes.computeIfAbsent(nodeId, _ -> new Node());
        node.used--;
        // A caller may no longer need this node, and then leaves the slot to the next one.
        while (node.used < SLOTS_PER_NODE && !node.waiting.isEmpty()) {
            node.waiting.remove().run();
        }
    }
}

package dev.odradek.broker.simulation.node;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.simulation.node.StoreFaults.Fault;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.broker.tier.bucket.ObjectStore.Content;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.sim.SimProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A bucket that outlives the nodes. A call blocks its worker in virtual time, and a request that
/// was sent takes effect even if its process ends. [StoreFaults] decides which calls fail.
public final class SimObjectStore {
    private static final long LATE_MS_MAX = 3_000;

    private final TaskQueue queue;
    private final StoreFaults faults;
    private final Listener listener;
    private final SplittableRandom random;
    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private final Set<String> storedAlone = new HashSet<>();
    private Consumer<String> notes = _ -> {};
    private int pendingEffects;

    /// Observes the changes of the bucket.
    interface Listener {
        /// Not called for an object that the store has altered.
        void onStored(String key, byte[] content);

        /// Called when the request is sent, because it may take effect at any later time.
        void onDeleting(String key);
    }

    public SimObjectStore(
            TaskQueue queue, StoreFaults faults, Listener listener, SplittableRandom random) {
        this.queue = queue;
        this.faults = faults;
        this.listener = listener;
        this.random = random;
    }

    /// Sets the consumer that receives a trace line for each later call.
    public void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Returns the client of one process.
    ObjectStore connect(int nodeId, SimProcess process) {
        return new Client(nodeId, process);
    }

    public Set<String> keys() {
        return objects.keySet();
    }

    /// Whether an upload of the object took effect while its segment had no manifest.
    public boolean wasStoredAlone(String key) {
        return storedAlone.contains(key);
    }

    /// Whether every request has taken effect, and none hangs.
    public boolean isSettled() {
        return pendingEffects == 0;
    }

    private void applyIn(long delayMs, Runnable effect) {
        pendingEffects++;
        queue.schedule(
                delayMs,
                () -> {
                    pendingEffects--;
                    effect.run();
                });
    }

    private final class Client implements ObjectStore {
        private final int nodeId;
        private final SimProcess process;

        Client(int nodeId, SimProcess process) {
            this.nodeId = nodeId;
            this.process = process;
        }

        @Override
        public void put(String key, Content content) throws StoreException, IOException {
            Fault fault = begin("PUT", key);
            byte[] bytes;
            try (InputStream in = content.open(0, content.sizeBytes())) {
                bytes = in.readNBytes(Math.toIntExact(content.sizeBytes()));
            }
            if (bytes.length < content.sizeBytes()) {
                throw new IOException("The content of " + key + " ends early");
            }
            modify(
                    fault,
                    key,
                    () -> {
                        notes.accept("store: has " + key);
                        objects.put(key, bytes);
                        if (!objects.containsKey(
                                StoredSegments.nameOf(key) + StoredSegments.MANIFEST)) {
                            storedAlone.add(key);
                        }
                        if (fault == Fault.ALTERED && bytes.length > 0) {
                            bytes[random.nextInt(bytes.length)] ^= 1;
                        } else {
                            listener.onStored(key, bytes);
                        }
                    });
        }

        @Override
        public void delete(List<String> keys) throws StoreException {
            Fault fault = begin("DELETE", keys.getFirst());
            keys.forEach(listener::onDeleting);
            // A request for several objects is not atomic.
            int count = fault == Fault.NONE ? keys.size() : 1 + random.nextInt(keys.size());
            List<String> deleted = List.copyOf(keys.subList(0, count));
            modify(fault, keys.getFirst(), () -> deleted.forEach(objects::remove));
        }

        @Override
        public InputStream get(String key) throws StoreException {
            return get(key, 0, Integer.MAX_VALUE);
        }

        @Override
        public InputStream get(String key, long position, long sizeBytes) throws StoreException {
            Fault fault = begin("GET", key);
            byte[] bytes = objects.get(key);
            process.waitForService(faults.latencyMs());
            if (bytes == null) {
                throw new StoreException(StoreException.Kind.NOT_FOUND, key + " does not exist");
            }
            int from = (int) Math.min(position, bytes.length);
            int length = (int) Math.min(sizeBytes, bytes.length - from);
            return fault == Fault.NONE || length == 0
                    ? new ByteArrayInputStream(bytes, from, length)
                    : new SequenceInputStream(
                            new ByteArrayInputStream(bytes, from, random.nextInt(length)),
                            new BrokenConnection());
        }

        @Override
        public List<String> list(String prefix, String after, int limit) throws StoreException {
            if (begin("LIST", prefix) != Fault.NONE) {
                throw unavailable(prefix, "no response");
            }
            return objects.tailMap(after, false).keySet().stream()
                    .filter(key -> key.startsWith(prefix))
                    .limit(limit)
                    .toList();
        }

        /// Connects to the store, and returns the fault that the request will meet there.
        private Fault begin(String method, String key) throws StoreException {
            process.waitForService(faults.latencyMs());
            Fault fault = faults.next(nodeId);

            notes.accept("store: node" + nodeId + " " + method + " " + key + " " + fault);
            return switch (fault) {
                case NONE, RESPONSE_LOST, LATE -> fault;
                case ALTERED -> method.equals("PUT") ? fault : Fault.NONE;
                case THROTTLED -> throw unavailable(key, "slow down");
                case DENIED ->
                        throw new StoreException(
                                StoreException.Kind.MISCONFIGURED, key + ": access denied");
                case HUNG -> {
                    long hangMs = faults.hangMs();
                    applyIn(hangMs, () -> {});
                    process.waitForService(hangMs);
                    throw unavailable(key, "timed out");
                }
            };
        }

        private void modify(Fault fault, String key, Runnable effect) throws StoreException {
            long requestMs = faults.latencyMs();
            long responseMs = requestMs + faults.latencyMs();
            applyIn(
                    fault == Fault.LATE ? responseMs + random.nextLong(LATE_MS_MAX) : requestMs,
                    effect);
            process.waitForService(responseMs);
            if (fault != Fault.NONE && fault != Fault.ALTERED) {
                throw unavailable(key, "no response");
            }
        }

        private static StoreException unavailable(String key, String reason) {
            return new StoreException(StoreException.Kind.UNAVAILABLE, key + ": " + reason);
        }

        @Override
        public void close() {}
    }

    private static final class BrokenConnection extends InputStream {
        @Override
        public int read() throws IOException {
            throw new IOException("Connection reset");
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return read();
        }
    }
}

package dev.odradek.broker.simulation.settings;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.sim.SimProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A remote store whose speed and failures a test controls.
final class ScriptedBucket {
    final NavigableMap<String, byte[]> objects = new TreeMap<>();
    final List<Long> failedPutsMs = new ArrayList<>();
    final List<String> downloads = new ArrayList<>();
    long downloadMs = 1;
    boolean failsPuts;

    void connect(ClusterNode node) {
        node.connectTo(process -> new Client(process, node.machine.clock()));
    }

    private final class Client implements ObjectStore {
        private final SimProcess process;
        private final Clock clock;

        Client(SimProcess process, Clock clock) {
            this.process = process;
            this.clock = clock;
        }

        @Override
        public void put(String key, Content content) throws StoreException, IOException {
            if (failsPuts) {
                failedPutsMs.add(clock.monotonicMs());
                throw new StoreException(
                        StoreException.Kind.UNAVAILABLE, key + ": injected failure");
            }
            try (InputStream in = content.open(0, content.sizeBytes())) {
                objects.put(key, in.readAllBytes());
            }
        }

        @Override
        public InputStream get(String key) throws StoreException {
            return get(key, 0, Integer.MAX_VALUE);
        }

        @Override
        public InputStream get(String key, long position, long sizeBytes) throws StoreException {
            downloads.add(key);
            process.waitForService(downloadMs);
            byte[] bytes = objects.get(key);
            if (bytes == null) {
                throw new StoreException(StoreException.Kind.NOT_FOUND, key + " does not exist");
            }
            return new ByteArrayInputStream(
                    bytes, (int) position, (int) Math.min(sizeBytes, bytes.length));
        }

        @Override
        public void delete(List<String> keys) {
            keys.forEach(objects::remove);
        }

        @Override
        public List<String> list(String prefix, String after, int limit) {
            return objects.tailMap(after, false).keySet().stream()
                    .filter(key -> key.startsWith(prefix))
                    .limit(limit)
                    .toList();
        }

        @Override
        public void close() {}
    }
}

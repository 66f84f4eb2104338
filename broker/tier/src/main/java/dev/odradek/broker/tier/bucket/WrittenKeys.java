package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;

/// Lists objects by the keys with which they were written. MinIO drops the leading slashes of a
/// key, but not those of a listing's prefix. In other stores, a key without them is another object.
record WrittenKeys(ObjectStore objects) {
    /// Returns any one key with this prefix, or none.
    List<String> first(String prefix) throws StoreException {
        String dropped = droppedStart(prefix);
        return objects.list(prefix.substring(dropped.length()), "", 1).stream()
                .map(dropped::concat)
                .toList();
    }

    void forEach(String prefix, Consumer<String> action) throws StoreException {
        String dropped = droppedStart(prefix);
        objects.forEachKey(prefix.substring(dropped.length()), key -> action.accept(dropped + key));
    }

    /// Returns the leading slashes of the prefix if the store has dropped them from its keys.
    private String droppedStart(String prefix) throws StoreException {
        String slashes = prefix.replaceFirst("(?s)[^/].*", "");
        if (slashes.isEmpty() || !objects.list(prefix, "", 1).isEmpty()) {
            return "";
        }
        try {
            List<String> found = objects.list(prefix.substring(slashes.length()), "", 1);
            return !found.isEmpty() && isAlias(slashes + found.getFirst(), found.getFirst())
                    ? slashes
                    : "";
        } catch (StoreException e) {
            // Permissions may be limited to the configured prefix.
            if (e.kind() == Kind.MISCONFIGURED) {
                return "";
            }
            throw e;
        }
    }

    /// Whether a key that the store does not list leads to a listed object.
    private boolean isAlias(String key, String listed) throws StoreException {
        if (exists(key)) {
            return true;
        }
        if (!exists(listed)) {
            throw new StoreException(Kind.UNAVAILABLE, key + " was deleted while it was listed");
        }
        return false;
    }

    private boolean exists(String key) throws StoreException {
        try (InputStream _ = objects.get(key, 0, 1)) {
            return true;
        } catch (IOException e) {
            throw new StoreException(Kind.UNAVAILABLE, "Reading " + key + " failed: " + e, e);
        } catch (StoreException e) {
            if (e.kind() == Kind.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }
}

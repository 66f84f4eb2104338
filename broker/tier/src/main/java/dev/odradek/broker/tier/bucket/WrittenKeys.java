package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Lists objects by the keys with which they were written. MinIO and SeaweedFS drop the leading
/// slashes of a key, and SeaweedFS also repeated ones. In other stores, a key without them is
/// another object.
record WrittenKeys(ObjectStore objects) {
    private static final Pattern SURPLUS_SLASH = Pattern.compile("(?<![^/])/");

    /// Returns any one key with this prefix, or none.
    List<String> first(String prefix) throws StoreException {
        String stored = storedPrefix(prefix);
        List<String> keys = objects.list(stored, "", 1);
        for (String key : keys) {
            checkListed(stored, key);
        }
        return keys.stream().map(key -> written(prefix, stored, key)).toList();
    }

    void forEach(String prefix, Consumer<String> action) throws StoreException {
        String stored = storedPrefix(prefix);
        var other = new AtomicReference<>(stored);
        objects.forEachKey(
                stored,
                key -> {
                    if (key.startsWith(stored)) {
                        action.accept(written(prefix, stored, key));
                    } else {
                        other.set(key);
                    }
                });
        checkListed(stored, other.get());
    }

    /// Such a key may be one of ours under another name, so the listing proves nothing.
    private static void checkListed(String prefix, String key) throws StoreException {
        if (!key.startsWith(prefix)) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "Listing the prefix %s returned a key that does not start with it. Set rsm.config.key.prefix as the store shows it"
                            .formatted(prefix));
        }
    }

    private static String written(String prefix, String storedPrefix, String key) {
        return prefix + key.substring(storedPrefix.length());
    }

    /// A store that changes the prefix of a listing returns keys that do not start with it.
    private Optional<String> firstStored(String prefix) throws StoreException {
        return objects.list(prefix, "", 1).stream()
                .filter(key -> key.startsWith(prefix))
                .findFirst();
    }

    /// Returns the prefix without its surplus slashes if the store has dropped them from its keys.
    private String storedPrefix(String prefix) throws StoreException {
        String shortened = SURPLUS_SLASH.matcher(prefix).replaceAll("");
        if (shortened.equals(prefix) || firstStored(prefix).isPresent()) {
            return prefix;
        }
        try {
            String found = firstStored(shortened).orElse(null);
            return found != null && isAlias(written(prefix, shortened, found), found)
                    ? shortened
                    : prefix;
        } catch (StoreException e) {
            // Permissions may be limited to the configured prefix.
            if (e.kind() == Kind.MISCONFIGURED) {
                return prefix;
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

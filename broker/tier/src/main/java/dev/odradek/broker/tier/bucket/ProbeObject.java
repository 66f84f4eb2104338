package dev.odradek.broker.tier.bucket;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.tier.store.ContentDigest;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/// A small object that tests whether a store accepts writes, reads, listings and deletions. Its
/// name is unique and outside the layout of segments, so brokers and tools ignore one that is left
/// behind.
public final class ProbeObject {
    private static final byte[] CONTENT =
            "Written by odradek-check.sh to test this store. Safe to delete.\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private interface Call {
        void run() throws StoreException, IOException;
    }

    private final ObjectStore objects;
    private final BucketSettings settings;
    private final UnaryOperator<StoreException> mask;
    private final String name;

    /// @param mask hides the key prefix in a failure
    ProbeObject(
            ObjectStore objects,
            BucketSettings settings,
            Uuid id,
            UnaryOperator<StoreException> mask) {
        this.objects = objects;
        this.settings = settings;
        this.mask = mask;
        this.name = "odradek-check-" + id + ".txt";
    }

    /// Returns the key without the prefix.
    public String name() {
        return name;
    }

    public void write() throws StoreException {
        run("Writing", () -> objects.put(key(), ObjectStore.Content.of(CONTENT)));
    }

    /// Compares the whole object, as a copy does, and then a range, which consumers need.
    public void read() throws StoreException {
        run("Reading", this::compare);
    }

    private void compare() throws StoreException, IOException {
        var sent = new ContentDigest();
        sent.write(CONTENT, 0, CONTENT.length);
        new VerifiedUploads(objects, settings).verify(key(), sent);
        byte[] range = Arrays.copyOfRange(CONTENT, 1, CONTENT.length - 1);
        try (InputStream in = objects.get(key(), 1, range.length)) {
            if (!Arrays.equals(in.readNBytes(CONTENT.length), range)) {
                throw new StoreException(
                        Kind.MISCONFIGURED,
                        "The store returns the wrong bytes for a range of " + key());
            }
        }
    }

    /// Fails unless a listing has the object.
    public void find() throws StoreException {
        run(
                "Listing",
                () -> {
                    if (!new WrittenKeys(objects).first(key()).contains(key())) {
                        throw new StoreException(
                                Kind.MISCONFIGURED,
                                "The store has accepted "
                                        + key()
                                        + ", but does not list it; check rsm.config.key.prefix");
                    }
                });
    }

    public void delete() throws StoreException {
        run("Deleting", () -> objects.delete(List.of(key())));
    }

    /// The key has the prefix, because permissions may be limited to it.
    private String key() {
        return settings.keyPrefix() + name;
    }

    private void run(String action, Call call) throws StoreException {
        try {
            call.run();
        } catch (StoreException e) {
            throw mask.apply(e);
        } catch (IOException e) {
            throw mask.apply(
                    new StoreException(
                            Kind.UNAVAILABLE,
                            LogText.line(action + " " + key() + " failed: " + e),
                            e));
        }
    }
}

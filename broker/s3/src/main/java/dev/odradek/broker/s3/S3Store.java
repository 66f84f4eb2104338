package dev.odradek.broker.s3;

import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.broker.tier.bucket.S3Settings;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// An S3 bucket, accessed with the AWS SDK.
public final class S3Store implements ObjectStore {

    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final S3Settings settings;
    private final S3Calls calls;
    private final Uploads uploads;

    /// Does not contact the bucket, but may query the instance metadata for the region. The broker
    /// calls this constructor by reflection.
    ///
    /// @param warnings writes a line to the broker's log, which this module cannot reach by itself
    public S3Store(S3Settings settings, NodeEnvironment environment, Consumer<String> warnings)
            throws StoreException {
        this(settings, environment, warnings, TimedHttpClient.STALL_MS);
    }

    S3Store(
            S3Settings settings,
            NodeEnvironment environment,
            Consumer<String> warnings,
            long stallMs)
            throws StoreException {
        this.settings = settings;
        this.calls = S3Calls.open(settings, environment, warnings, stallMs);
        this.uploads = new Uploads(settings, calls, warnings);
    }

    @Override
    public void put(String key, Content content) throws StoreException, IOException {
        uploads.put(key, content);
    }

    @Override
    public void put(String key, InputStream content) throws StoreException, IOException {
        uploads.put(key, content);
    }

    @Override
    public void abortUploads(String key) throws StoreException {
        uploads.abortAll(key);
    }

    @Override
    public InputStream get(String key) throws StoreException {
        return calls.run(
                "Downloading",
                key,
                s3 -> {
                    var request = GetObjectRequest.builder().bucket(settings.bucket()).key(key);
                    if (settings.verifiesDownloads()) {
                        request.checksumMode(ChecksumMode.ENABLED);
                    }
                    return ObjectBody.whole(s3.getObject(request.build()));
                });
    }

    @Override
    public InputStream get(String key, long position, long sizeBytes) throws StoreException {
        if (sizeBytes == 0) {
            return InputStream.nullInputStream();
        }
        String range = "bytes=" + position + "-" + (position + sizeBytes - 1);
        return calls.run(
                "Downloading",
                key,
                s3 -> {
                    try {
                        return ObjectBody.range(
                                s3.getObject(request ->
                                        request.bucket(settings.bucket()).key(key).range(range)),
                                position,
                                sizeBytes);
                    } catch (S3Exception e) {
                        if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                            return InputStream.nullInputStream();
                        }
                        throw e;
                    }
                });
    }

    /// Deletes one object per request. DeleteObjects would save one request per segment, but some
    /// stores lack it, and the others disagree about the checksum that it needs.
    @Override
    public void delete(List<String> keys) throws StoreException {
        for (String key : keys) {
            try {
                calls.run(
                        "Deleting",
                        key,
                        s3 ->
                                s3.deleteObject(
                                        request -> request.bucket(settings.bucket()).key(key)));
            } catch (StoreException e) {
                if (!isAlreadyDeleted(key, e)) {
                    throw e;
                }
            }
        }
    }

    /// Unlike Amazon S3, some stores reject the deletion of a missing object, and not all of them
    /// with NoSuchKey.
    private boolean isAlreadyDeleted(String key, StoreException failure) {
        if (failure.kind() != Kind.MISCONFIGURED || calls.dialect().isAmazon()) {
            return failure.kind() == Kind.NOT_FOUND;
        }
        try {
            get(key, 0, 1).close();
            return false;
        } catch (StoreException e) {
            return e.kind() == Kind.NOT_FOUND;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public List<String> list(String prefix, String after, int limit) throws StoreException {
        var listing = new KeyListing(calls, settings.bucket(), prefix, after);
        var keys = new ArrayList<String>();
        while (keys.size() < limit && listing.hasNext()) {
            int wanted = limit - keys.size();
            listing.next(wanted).stream().limit(wanted).forEach(keys::add);
        }
        return keys;
    }

    @Override
    public void forEachKey(String prefix, Consumer<String> action) throws StoreException {
        var listing = new KeyListing(calls, settings.bucket(), prefix, "");
        while (listing.hasNext()) {
            listing.next(null).forEach(action);
        }
    }

    /// Fails all calls in flight.
    @Override
    public void close() {
        calls.close();
    }
}

package dev.odradek.broker.s3;

import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.broker.tier.bucket.S3Settings;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/// An S3 bucket, accessed with the AWS SDK.
public final class S3Store implements ObjectStore {
    /// The limit of one DeleteObjects request.
    private static final int DELETE_KEYS_MAX = 1000;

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
                    return Download.whole(s3.getObject(request.build()));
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
                        return Download.range(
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

    @Override
    public void delete(List<String> keys) throws StoreException {
        for (int from = 0; from < keys.size(); from += DELETE_KEYS_MAX) {
            deleteAtOnce(keys.subList(from, Math.min(keys.size(), from + DELETE_KEYS_MAX)));
        }
    }

    /// The request succeeds even if some keys fail, which the response then lists.
    private void deleteAtOnce(List<String> keys) throws StoreException {
        List<ObjectIdentifier> objects =
                keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
        List<S3Error> errors =
                calls.run(
                        "Deleting",
                        keys.getFirst(),
                        s3 ->
                                s3.deleteObjects(request ->
                                                request.bucket(settings.bucket())
                                                        .delete(delete ->
                                                                delete.objects(objects)
                                                                        .quiet(true)))
                                        .errors());
        for (S3Error error : errors) {
            if (!S3Errors.NO_SUCH_KEY.equals(error.code())) {
                throw calls.errors().ofKey("Deleting", error);
            }
        }
    }

    @Override
    public List<String> list(String prefix, String after, int limit) throws StoreException {
        return calls.run(
                "Listing",
                prefix,
                s3 -> {
                    var keys = new ArrayList<String>();
                    var request =
                            ListObjectsV2Request.builder()
                                    .bucket(settings.bucket())
                                    .prefix(prefix)
                                    .startAfter(after.isEmpty() ? null : after);
                    // A page may be short, or even empty, although more keys follow.
                    while (keys.size() < limit) {
                        ListObjectsV2Response page =
                                s3.listObjectsV2(request.maxKeys(limit - keys.size()).build());
                        page.contents().stream()
                                .limit(limit - keys.size())
                                .map(S3Object::key)
                                .forEach(keys::add);
                        if (page.nextContinuationToken() == null
                                || page.nextContinuationToken().isEmpty()) {
                            break;
                        }
                        request.continuationToken(page.nextContinuationToken());
                    }
                    return keys;
                });
    }

    /// Follows continuation tokens, because some servers and S3's directory buckets do not sort
    /// their listings. Continuing after the last key of a page would then skip keys.
    @Override
    public void forEachKey(String prefix, Consumer<String> action) throws StoreException {
        var request = ListObjectsV2Request.builder().bucket(settings.bucket()).prefix(prefix);
        var tokens = new HashSet<String>();
        while (true) {
            ListObjectsV2Response page =
                    calls.run("Listing", prefix, s3 -> s3.listObjectsV2(request.build()));
            page.contents().forEach(object -> action.accept(object.key()));
            String token = Objects.requireNonNullElse(page.nextContinuationToken(), "");
            if (token.isEmpty() && !Objects.requireNonNullElse(page.isTruncated(), false)) {
                return;
            }
            if (token.isEmpty() || !tokens.add(token)) {
                throw new StoreException(
                        Kind.MISCONFIGURED,
                        "Listing bucket "
                                + settings.bucket()
                                + " failed: the server truncated the listing without a new continuation token. It must support ListObjectsV2");
            }
            request.continuationToken(token);
        }
    }

    /// Fails all calls in flight.
    @Override
    public void close() {
        calls.close();
    }
}

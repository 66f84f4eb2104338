package io.aiven.kafka.tieredstorage.storage.s3;

import io.aiven.kafka.tieredstorage.storage.BytesRange;
import io.aiven.kafka.tieredstorage.storage.KeyNotFoundException;
import io.aiven.kafka.tieredstorage.storage.ObjectKey;
import io.aiven.kafka.tieredstorage.storage.StorageBackend;
import io.aiven.kafka.tieredstorage.storage.StorageBackendException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * A stand-in for the S3 back end of Aiven's plug-in, on the AWS SDK with its default settings. It has
 * the class name of the original, so that tests use the same properties file as the plug-in's users.
 */
public final class S3Storage implements StorageBackend {
    /** The documented default of the original. */
    private static final int PART_BYTES = 25 * 1024 * 1024;

    private S3Client client;
    private String bucket;

    @Override
    public void configure(Map<String, ?> settings) {
        var keys = AwsBasicCredentials.create((String) settings.get("aws.access.key.id"), (String) settings.get("aws.secret.access.key"));
        bucket = (String) settings.get("s3.bucket.name");
        client = S3Client.builder()
                .endpointOverride(URI.create((String) settings.get("s3.endpoint.url")))
                .region(Region.of((String) settings.get("s3.region")))
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(keys))
                .build();
    }

    @Override
    public long upload(InputStream content, ObjectKey key) throws StorageBackendException {
        try {
            byte[] part = new byte[PART_BYTES];
            int size = content.readNBytes(part, 0, PART_BYTES);
            if (size == PART_BYTES) {
                return uploadParts(key.value(), part, content);
            }
            client.putObject(request -> request.bucket(bucket).key(key.value()), body(part, size));
            return size;
        } catch (IOException | SdkException e) {
            throw new StorageBackendException("Failed to upload " + key, e);
        }
    }

    /** Uploads the full buffer {@code part}, and then {@code rest} through the same buffer. */
    private long uploadParts(String key, byte[] part, InputStream rest) throws IOException {
        String id = client.createMultipartUpload(request -> request.bucket(bucket).key(key)).uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        long total = 0;
        for (int size = PART_BYTES; size > 0; size = rest.readNBytes(part, 0, PART_BYTES)) {
            int number = parts.size() + 1;
            String tag = client.uploadPart(request -> request.bucket(bucket).key(key).uploadId(id).partNumber(number), body(part, size)).eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            total += size;
        }
        client.completeMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(id).multipartUpload(all -> all.parts(parts)));
        return total;
    }

    private static RequestBody body(byte[] bytes, int size) {
        return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(bytes, 0, size), size, "application/octet-stream");
    }

    @Override
    public InputStream fetch(ObjectKey key) throws StorageBackendException {
        return get(key, null);
    }

    @Override
    public InputStream fetch(ObjectKey key, BytesRange range) throws StorageBackendException {
        return range.isEmpty() ? InputStream.nullInputStream() : get(key, "bytes=" + range.firstPosition() + "-" + range.lastPosition());
    }

    private InputStream get(ObjectKey key, String range) throws StorageBackendException {
        try {
            return client.getObject(request -> request.bucket(bucket).key(key.value()).range(range));
        } catch (NoSuchKeyException e) {
            throw new KeyNotFoundException(this, key, e);
        } catch (SdkException e) {
            throw new StorageBackendException("Failed to fetch " + key, e);
        }
    }

    @Override
    public void delete(ObjectKey key) throws StorageBackendException {
        try {
            client.deleteObject(request -> request.bucket(bucket).key(key.value()));
        } catch (SdkException e) {
            throw new StorageBackendException("Failed to delete " + key, e);
        }
    }
}

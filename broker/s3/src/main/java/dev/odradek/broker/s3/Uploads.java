package dev.odradek.broker.s3;

import dev.odradek.broker.tier.bucket.ObjectStore.Content;
import dev.odradek.broker.tier.bucket.S3Settings;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/// Uploads objects: small ones in one request, and others in parts. Thread-safe.
final class Uploads {
    /// S3 needs the size of a part before its content, so a stream is buffered one part at a time.
    /// These two limits bound the memory of all such uploads together.
    ///
    /// Compressing twice to learn the size would double the CPU time. A temporary file would fail
    /// on a full disk, which is when copies matter most.
    private static final int STREAM_PART_BYTES_MAX = 32 * 1024 * 1024;

    private static final int STREAMS_MAX = 4;

    static final String ACTION = "Uploading";
    private static final String ABORT_ACTION = "Aborting incomplete uploads of";

    private final S3Settings settings;
    private final S3Calls calls;
    private final Consumer<String> warnings;
    private final @Nullable ChecksumAlgorithm checksum;
    private final Semaphore streams = new Semaphore(STREAMS_MAX, true);
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    Uploads(S3Settings settings, S3Calls calls, Consumer<String> warnings) {
        this.settings = settings;
        this.calls = calls;
        this.warnings = warnings;
        this.checksum = calls.dialect().sendsMd5() ? null : ChecksumAlgorithm.CRC32_C;
    }

    void put(String key, Content content) throws StoreException, IOException {
        long sizeBytes = content.sizeBytes();
        if (sizeBytes <= settings.partBytes()) {
            putWhole(key, content);
            return;
        }
        try (var upload = new Multipart(key)) {
            for (long at = 0; at < sizeBytes; at += settings.partBytes()) {
                upload.add(
                        new Payload(content, at, Math.min(settings.partBytes(), sizeBytes - at)));
            }
            upload.complete();
        }
    }

    void put(String key, InputStream content) throws StoreException, IOException {
        try {
            streams.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(
                    Kind.UNAVAILABLE, "The upload of " + key + " was interrupted", e);
        }
        try (var part = new PartBuffer(Math.min(settings.partBytes(), STREAM_PART_BYTES_MAX))) {
            if (!part.fill(content)) {
                putWhole(key, part);
                return;
            }
            try (var upload = new Multipart(key)) {
                while (part.sizeBytes() > 0) {
                    upload.add(new Payload(part, 0, part.sizeBytes()));
                    part.fill(content);
                }
                upload.complete();
            }
        } finally {
            streams.release();
        }
    }

    private void putWhole(String key, Content content) throws StoreException, IOException {
        var payload = new Payload(content, 0, content.sizeBytes());
        String md5 = calls.dialect().sendsMd5() ? payload.md5() : null;
        payload.send(body ->
                calls.run(
                        ACTION,
                        key,
                        s3 ->
                                s3.putObject(
                                        request ->
                                                request.bucket(settings.bucket())
                                                        .key(key)
                                                        .storageClass(settings.storageClass())
                                                        .serverSideEncryption(settings.encryption())
                                                        .ssekmsKeyId(settings.kmsKeyId())
                                                        .checksumAlgorithm(checksum)
                                                        .contentMD5(md5),
                                        body)));
    }

    /// Aborts the uploads of a key that a killed broker left behind. S3 charges for their parts,
    /// but does not list them as objects. This needs permissions that a bucket's policy may not
    /// grant, which must not keep segments from being deleted.
    void abortAll(String key) throws StoreException {
        try {
            List<MultipartUpload> found =
                    calls.run(
                            ABORT_ACTION,
                            key,
                            s3 -> {
                                try {
                                    return s3.listMultipartUploads(request ->
                                                    request.bucket(settings.bucket()).prefix(key))
                                            .uploads();
                                } catch (NoSuchUploadException _) {
                                    // Some servers, such as rclone, report an empty list so.
                                    return List.of();
                                }
                            });
            for (MultipartUpload upload : found) {
                if (key.equals(upload.key())) {
                    abort(key, upload.uploadId());
                }
            }
        } catch (StoreException e) {
            if (e.kind() == Kind.UNAVAILABLE) {
                throw e;
            }
            if (hasWarned.compareAndSet(false, true)) {
                warnings.accept(
                        "Incomplete uploads to bucket "
                                + settings.bucket()
                                + " cannot be aborted, so their parts remain after a broker is killed. If the store supports them, allow"
                                + " s3:ListBucketMultipartUploads and s3:AbortMultipartUpload, or add a lifecycle rule that aborts them");
            }
        }
    }

    private void abort(String key, String uploadId) throws StoreException {
        calls.run(
                ABORT_ACTION,
                key,
                s3 -> {
                    try {
                        s3.abortMultipartUpload(request ->
                                request.bucket(settings.bucket()).key(key).uploadId(uploadId));
                        return true;
                    } catch (NoSuchUploadException _) {
                        return false;
                    }
                });
    }

    /// A multipart upload, which is aborted if it is closed before it is complete.
    private final class Multipart implements AutoCloseable {
        private final String key;
        private final String id;
        private final List<CompletedPart> parts = new ArrayList<>();
        private boolean isComplete;

        Multipart(String key) throws StoreException {
            this.key = key;
            this.id =
                    calls.run(
                            ACTION,
                            key,
                            s3 ->
                                    s3.createMultipartUpload(request ->
                                                    request.bucket(settings.bucket())
                                                            .key(key)
                                                            .contentType(Payload.CONTENT_TYPE)
                                                            .storageClass(settings.storageClass())
                                                            .serverSideEncryption(
                                                                    settings.encryption())
                                                            .ssekmsKeyId(settings.kmsKeyId())
                                                            .checksumAlgorithm(checksum))
                                            .uploadId());
        }

        void add(Payload payload) throws StoreException, IOException {
            int number = parts.size() + 1;
            String md5 = calls.dialect().sendsMd5() ? payload.md5() : null;
            UploadPartResponse response =
                    payload.send(body ->
                            calls.run(
                                    ACTION,
                                    key,
                                    s3 ->
                                            s3.uploadPart(
                                                    request ->
                                                            request.bucket(settings.bucket())
                                                                    .key(key)
                                                                    .uploadId(id)
                                                                    .partNumber(number)
                                                                    .checksumAlgorithm(checksum)
                                                                    .contentMD5(md5),
                                                    body)));
            parts.add(
                    CompletedPart.builder()
                            .partNumber(number)
                            .eTag(response.eTag())
                            // A store may report a checksum that it would not accept here.
                            .checksumCRC32C(checksum == null ? null : response.checksumCRC32C())
                            .build());
        }

        void complete() throws StoreException {
            calls.run(
                    ACTION,
                    key,
                    s3 ->
                            s3.completeMultipartUpload(request ->
                                    request.bucket(settings.bucket())
                                            .key(key)
                                            .uploadId(id)
                                            .multipartUpload(upload -> upload.parts(parts))));
            isComplete = true;
        }

        /// If this fails too, the deletion of the segment aborts the upload later.
        @Override
        public void close() throws StoreException {
            if (!isComplete) {
                abort(key, id);
            }
        }
    }
}

package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.RsmValues.PREFIX;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The settings of the built-in store. They have the names that Aiven's plug-in uses.
///
/// @param root the directory of a [DirectoryStore], or null
/// @param s3 null unless the store is an S3 bucket
/// @param masksPrefix whether error messages hide `keyPrefix`
/// @param skipsCompressed whether segments that start with a compressed batch are stored as is
/// @param activeKeyPair the ID of the key pair for new segments, or null if they are not encrypted
/// @param uploadBytesPerSecond null if uploads are not limited
/// @param verifiesUploads whether each object is read back after its upload
/// @param warnings log lines about settings that are ignored
public record BucketSettings(
        @Nullable Path root,
        @Nullable S3Settings s3,
        String keyPrefix,
        boolean masksPrefix,
        int chunkBytes,
        boolean compresses,
        boolean skipsCompressed,
        @Nullable String activeKeyPair,
        Map<String, KeyPairFiles> keyPairs,
        Set<CustomField> customFields,
        @Nullable Integer uploadBytesPerSecond,
        boolean verifiesUploads,
        List<String> warnings) {

    /// The PEM files of an RSA key pair.
    public record KeyPairFiles(Path publicKey, Path privateKey) {}

    /// The fields of a segment's custom metadata. The ordinals are their tags.
    public enum CustomField {
        REMOTE_SIZE,
        OBJECT_PREFIX,
        OBJECT_KEY
    }

    private static final String AIVEN_BACKENDS = "io.aiven.kafka.tieredstorage.storage.";
    private static final String S3_BACKEND = AIVEN_BACKENDS + "s3.S3Storage";
    private static final String DIRECTORY_BACKEND = AIVEN_BACKENDS + "filesystem.FileSystemStorage";

    private static final String USE_PLUGIN =
            ". Use Aiven's plug-in instead: set remote.log.storage.manager.class.name and"
                    + " remote.log.storage.manager.class.path";

    private static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    private static final Setting<@Nullable String> BACKEND =
            TABLE.classOrNull(PREFIX + "storage.backend.class")
                    .doc("Selects S3 or a directory if both are configured.");
    static final Setting<@Nullable String> ROOT =
            TABLE.stringOrNull(PREFIX + "storage.root")
                    .doc("The directory that holds the objects.");
    private static final Setting<String> FORMAT =
            TABLE.stringOf(PREFIX + "segment.format", "kafka").doc("Only kafka is supported.");
    private static final Setting<String> KEY_PREFIX =
            TABLE.stringOf(PREFIX + "key.prefix", "").doc("The start of every object key.");
    private static final Setting<Boolean> MASK =
            TABLE.booleanOf(PREFIX + "key.prefix.mask", false).doc("Hides the prefix in errors.");
    static final Setting<Integer> CHUNK_SIZE =
            TABLE.intOf(PREFIX + "chunk.size", 4 * 1024 * 1024)
                    .between(1, Integer.MAX_VALUE / 2)
                    .doc("The unit of compression and encryption, in bytes.");
    private static final Setting<Boolean> COMPRESSION =
            TABLE.booleanOf(PREFIX + "compression.enabled", false).doc("Compresses segments.");
    private static final Setting<Boolean> HEURISTIC =
            TABLE.booleanOf(PREFIX + "compression.heuristic.enabled", false)
                    .doc("Does not compress segments whose first batch is compressed.");
    private static final Setting<Boolean> ENCRYPTION =
            TABLE.booleanOf(PREFIX + "encryption.enabled", false).doc("Encrypts new segments.");
    private static final Setting<@Nullable String> ACTIVE_KEY_PAIR =
            TABLE.stringOrNull(PREFIX + "encryption.key.pair.id")
                    .doc("The key pair for new segments.");
    static final Setting<List<String>> KEY_PAIRS =
            TABLE.listOf(PREFIX + "encryption.key.pairs")
                    .distinct()
                    .doc("The IDs of all key pairs.");
    private static final Setting<List<String>> CUSTOM_FIELDS =
            TABLE.listOf(PREFIX + "custom.metadata.fields.include")
                    .distinct(
                            Arrays.stream(CustomField.values())
                                    .map(Enum::name)
                                    .toArray(String[]::new))
                    .doc("The fields to record in the metadata of each segment.");
    private static final Setting<@Nullable Integer> UPLOAD_RATE =
            TABLE.intOrNull(PREFIX + "upload.rate.limit.bytes.per.second")
                    .between(1024 * 1024, 1_000_000_000)
                    .doc("Limits the uploads of this broker.");
    private static final Setting<Boolean> VERIFICATION =
            TABLE.booleanOf(PREFIX + "upload.verification.enabled", true)
                    .doc("Reads each upload back before it counts as a copy.");

    /// Whether the copies of a plug-in with these settings are read back. An Iceberg table does not
    /// return the original bytes.
    ///
    /// @throws InvalidSettingException if a value is invalid
    public static boolean verifiesPluginUploads(Map<String, String> rsmConfig) {
        var values = new RsmValues(rsmConfig);
        return values.get(VERIFICATION) && !values.get(FORMAT).equalsIgnoreCase("iceberg");
    }

    /// Parses the settings without accessing any file. They need not name a bucket or a directory.
    ///
    /// @param rsmConfig the `rsm.config.*` settings, without that prefix
    /// @throws InvalidSettingException if a value is invalid, or requires a feature that the
    ///   built-in store lacks
    public static BucketSettings parse(Map<String, String> rsmConfig) {
        var values = new RsmValues(rsmConfig);
        String format = values.get(FORMAT);
        if (!format.equals("kafka")) {
            throw InvalidSettingException.of(
                    FORMAT.name(),
                    format,
                    "the built-in store writes only Kafka's format, not Iceberg tables"
                            + USE_PLUGIN);
        }
        String backend = backend(values);
        Path root = DIRECTORY_BACKEND.equals(backend) ? values.requiredPath(ROOT.name()) : null;
        S3Settings s3 = S3_BACKEND.equals(backend) ? S3Settings.parse(values) : null;
        if (values.get(HEURISTIC) && !values.get(COMPRESSION)) {
            throw new InvalidSettingException(HEURISTIC + " requires " + COMPRESSION + "=true");
        }
        var customFields = EnumSet.noneOf(CustomField.class);
        values.get(CUSTOM_FIELDS).forEach(name -> customFields.add(CustomField.valueOf(name)));
        return new BucketSettings(
                root,
                s3,
                values.get(KEY_PREFIX),
                values.get(MASK),
                values.get(CHUNK_SIZE),
                values.get(COMPRESSION),
                values.get(HEURISTIC),
                activeKeyPair(values),
                keyPairs(values),
                Collections.unmodifiableSet(customFields),
                values.get(UPLOAD_RATE),
                values.get(VERIFICATION),
                warnings(values.unread()));
    }

    /// Returns the class name that Aiven's plug-in has for the configured store, or null.
    private static @Nullable String backend(RsmValues values) {
        String named = values.get(BACKEND);
        if (S3_BACKEND.equals(named) || DIRECTORY_BACKEND.equals(named)) {
            return named;
        }
        String supported = "the built-in store supports only S3 and directories, ";
        if (named != null) {
            throw InvalidSettingException.of(
                    BACKEND.name(),
                    named,
                    supported + "not Azure, Google Cloud Storage or custom back ends" + USE_PLUGIN);
        }
        for (String name : values.unread()) {
            if (name.startsWith(PREFIX + "storage.azure.")
                    || name.startsWith(PREFIX + "storage.gcs.")) {
                throw new InvalidSettingException(
                        name
                                + " is set, but "
                                + supported
                                + "not Azure or Google Cloud Storage"
                                + USE_PLUGIN);
            }
        }
        if (values.isSet(S3Settings.BUCKET) && values.isSet(ROOT)) {
            throw new InvalidSettingException(
                    "Both " + S3Settings.BUCKET + " and " + ROOT + " are set: remove one of them");
        }
        if (values.isSet(ROOT)) {
            return DIRECTORY_BACKEND;
        }
        return values.isSet(S3Settings.BUCKET) ? S3_BACKEND : null;
    }

    private static @Nullable String activeKeyPair(RsmValues values) {
        String id = values.get(ACTIVE_KEY_PAIR);
        if (!values.get(ENCRYPTION)) {
            return null;
        }
        if (id == null) {
            throw new InvalidSettingException(ENCRYPTION + " requires " + ACTIVE_KEY_PAIR);
        }
        if (!values.get(KEY_PAIRS).contains(id)) {
            throw InvalidSettingException.of(
                    ACTIVE_KEY_PAIR.name(), id, "must be listed in " + KEY_PAIRS);
        }
        // The manifest separates the ID from the wrapped key with a colon.
        if (id.contains(":")) {
            throw InvalidSettingException.of(
                    ACTIVE_KEY_PAIR.name(), id, "must not contain a colon");
        }
        return id;
    }

    private static Map<String, KeyPairFiles> keyPairs(RsmValues values) {
        var pairs = new TreeMap<String, KeyPairFiles>();
        for (String id : values.get(KEY_PAIRS)) {
            String start = KEY_PAIRS + "." + id;
            pairs.put(
                    id,
                    new KeyPairFiles(
                            values.requiredPath(start + ".public.key.file"),
                            values.requiredPath(start + ".private.key.file")));
        }
        return Collections.unmodifiableMap(pairs);
    }

    private static List<String> warnings(List<String> unread) {
        var namesByReason = new TreeMap<String, List<String>>();
        for (String name : unread) {
            // Kafka adds these two for plug-ins.
            if (!name.equals(PREFIX + "broker.id") && !name.equals(PREFIX + "node.id")) {
                namesByReason
                        .computeIfAbsent(noEffectReason(name), _ -> new ArrayList<>())
                        .add(name);
            }
        }
        return namesByReason.entrySet().stream()
                .map(each ->
                        "These settings have no effect because "
                                + each.getKey()
                                + ": "
                                + String.join(", ", each.getValue()))
                .toList();
    }

    private static String noEffectReason(String name) {
        if (name.startsWith(PREFIX + "fetch.")) {
            return "the broker has its own read-ahead and caches for remote segments";
        }
        if (name.startsWith(PREFIX + "metrics.")) {
            return "the built-in store has no metrics besides the broker's";
        }
        return "the built-in store does not use them";
    }
}

package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.json.Json;
import dev.odradek.raft.core.ElectionState;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.StringTokenizer;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The file `quorum-state`: one line of JSON without a line end.
///
/// ```
/// version 0, with kraft.version 0:
/// {"clusterId":"","leaderId":1,"leaderEpoch":2,"votedId":-1,"appliedOffset":0,
///  "currentVoters":[{"voterId":1}],"data_version":0}
/// version 1, with kraft.version 1:
/// {"leaderId":1,"leaderEpoch":2,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA",
///  "data_version":1}
/// ```
///
/// Source: Kafka class FileQuorumStateStore, schema QuorumStateData.
public final class QuorumStateFile {
    public static final String NAME = "quorum-state";

    private static final String REMEDY =
            "restore the file, or delete it; a voter that is not the only one then abstains"
                    + " until a leader is elected";
    private static final int NOT_VOTED = -1;

    private final Disk disk;
    private final Path path;
    // The parent directory, until it has been fsynced after the first write; null afterwards. The
    // fsync is needed because the metadata directory may be new, and a voter can vote before any
    // flush of its log has made that directory durable.
    private @Nullable Path unsyncedParent;

    /// @param directory `<metadata.log.dir>/__cluster_metadata-0`
    public QuorumStateFile(Disk disk, Path directory) {
        this.disk = disk;
        this.path = directory.resolve(NAME);
        this.unsyncedParent = directory.toAbsolutePath().getParent();
    }

    /// @return null if the file does not exist
    /// @throws MetadataFileException if the file is invalid
    public @Nullable ElectionState read() throws IOException {
        if (!disk.exists(path)) {
            return null;
        }
        String text = new String(disk.read(path), StandardCharsets.UTF_8);
        try {
            ElectionState state = matchOwnFormat(text);
            return state == null ? state(Json.object(text)) : state;
        } catch (IllegalArgumentException e) {
            throw new MetadataFileException(
                    path, "invalid quorum state: " + e.getMessage(), REMEDY, e);
        }
    }

    /// Returns the state for which [#format] produces exactly this text, or null if there is no
    /// such state. This fast path avoids loading the JSON parser at startup.
    static @Nullable ElectionState matchOwnFormat(String text) {
        var voters = new ArrayList<Object>();
        var fields = new HashMap<String, Object>(Map.of("currentVoters", voters));
        var words = new StringTokenizer(text, "{}[],:\"");
        try {
            while (words.hasMoreTokens()) {
                String name = words.nextToken();
                switch (name) {
                    case "leaderId", "leaderEpoch", "votedId", "data_version" ->
                            fields.put(name, Long.valueOf(words.nextToken()));
                    case "votedDirectoryId" -> fields.put(name, words.nextToken());
                    case "voterId" -> voters.add(Map.of(name, Long.valueOf(words.nextToken())));
                    default -> {}
                }
            }
            ElectionState state = state(fields);
            short kraftVersion = (short) integer(fields, "data_version");
            return format(state, kraftVersion).equals(text) ? state : null;
        } catch (IllegalArgumentException | NoSuchElementException _) {
            return null; // The JSON parser reports the problem.
        }
    }

    private static ElectionState state(Map<String, Object> fields) {
        long version = integer(fields, "data_version");
        if (version != 0 && version != 1) {
            throw new IllegalArgumentException(
                    "unsupported data_version " + version + ", expected 0 or 1");
        }
        int votedId = (int) integer(fields, "votedId");
        Uuid directoryId = Uuid.ZERO;
        if (version >= 1) {
            if (!(fields.get("votedDirectoryId") instanceof String id)) {
                throw new IllegalArgumentException("votedDirectoryId is missing");
            }
            directoryId = Uuid.parse(id);
        }
        var voterIds = new TreeSet<Integer>();
        if (version == 0 && fields.get("currentVoters") instanceof List<?> voters) {
            for (Object voter : voters) {
                if (voter instanceof Map<?, ?> entry && entry.get("voterId") instanceof Long id) {
                    voterIds.add((int) (long) id);
                }
            }
        }
        return new ElectionState(
                (int) integer(fields, "leaderEpoch"),
                (int) integer(fields, "leaderId"),
                votedId == NOT_VOTED ? null : new ReplicaKey(votedId, directoryId),
                voterIds);
    }

    private static long integer(Map<String, Object> fields, String name) {
        if (fields.get(name) instanceof Long value
                && value >= Integer.MIN_VALUE
                && value <= Integer.MAX_VALUE) {
            return value;
        }
        throw new IllegalArgumentException(name + " is missing or not an integer");
    }

    /// Replaces the file. The new content is durable when this method returns.
    ///
    /// @param kraftVersion determines the version of the file format
    public void write(ElectionState state, short kraftVersion) throws IOException {
        disk.writeAtomically(path, format(state, kraftVersion).getBytes(StandardCharsets.UTF_8));
        Path parent = unsyncedParent;
        if (parent != null) {
            disk.syncDirectory(parent);
            unsyncedParent = null;
        }
    }

    static String format(ElectionState state, short kraftVersion) {
        ReplicaKey voted = state.voted();
        String election =
                "\"leaderId\":"
                        + state.leaderId()
                        + ",\"leaderEpoch\":"
                        + state.epoch()
                        + ",\"votedId\":"
                        + (voted == null ? NOT_VOTED : voted.id());
        if (kraftVersion >= 1) {
            Uuid directoryId = voted == null ? Uuid.ZERO : voted.directoryId();
            return "{"
                    + election
                    + ",\"votedDirectoryId\":\""
                    + directoryId
                    + "\",\"data_version\":1}";
        }
        var voters = new ArrayList<String>();
        for (int id : state.voterIds()) {
            voters.add("{\"voterId\":" + id + "}");
        }
        return "{\"clusterId\":\"\","
                + election
                + ",\"appliedOffset\":0,\"currentVoters\":["
                + String.join(",", voters)
                + "],\"data_version\":0}";
    }
}

package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.topic.SchemaStore;
import dev.odradek.broker.simulation.workload.registry.RegistryHistory;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// Bugs in the schema registry, for `RegistryWorkload`.
public final class PlantedRegistryBugs {
    private static final String OWN = "broker.simulation.planted.PlantedRegistryBugs#";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(120, "REGISTRY_WRITES_WITHOUT_A_SEQUENCE")
                            .describedAs(
                                    "Two brokers decide on the same state, and the leader appends both batches")
                            .plantedBy(
                                    dropCall(
                                            "broker.registry.topic.OwnBatches",
                                            "encode",
                                            "producer"))
                            .foundBy(RegistryHistory.SERIAL_HISTORY, LONG),
                    bug(121, "REGISTRY_FORGETS_THE_IDS_OF_DELETED_SCHEMAS")
                            .describedAs("The next ID follows from the schemas that still exist")
                            .plantedBy(
                                    replaceCall(
                                            "broker.registry.rules.Registrar",
                                            "added",
                                            "highestId",
                                            OWN + "highestExistingId"))
                            .foundBy(RegistryHistory.ONE_SCHEMA_PER_ID, LONG),
                    bug(122, "REGISTRY_TAKES_ANOTHER_BATCH_FOR_ITS_OWN")
                            .describedAs("A batch that has lost its race is acknowledged")
                            .plantedBy(
                                    replaceCall(
                                            "broker.registry.topic.SchemaWriter",
                                            "decide",
                                            "nextLong",
                                            OWN + "sameNonce"))
                            .foundBy(RegistryHistory.READ_YOUR_WRITES, LONG),
                    bug(126, "REGISTRY_READS_WITHOUT_A_SYNC")
                            .describedAs(
                                    "A broker lists subjects from the state that it happens to have")
                            .plantedBy(
                                    replaceCall(
                                            "broker.registry.rest.Responses",
                                            "complete",
                                            "synced",
                                            OWN + "current"))
                            .foundBy(RegistryHistory.READ_YOUR_WRITES, LONG),
                    bug(132, "REGISTRY_DELETES_THE_SUBJECTS_DELETION_EARLY")
                            .describedAs(
                                    "The permanent deletion of one version removes the record that hides the others")
                            .plantedBy(
                                    replaceCall(
                                            "broker.registry.rules.VersionDeletions",
                                            "tombstones",
                                            "size",
                                            OWN + "one"))
                            .foundBy(RegistryHistory.COMPACTION_IS_INVISIBLE, LONG),
                    bug(133, "REGISTRY_DELETES_A_REFERENCED_VERSION")
                            .describedAs(
                                    "The deletion of a subject ignores the schemas that refer to it")
                            .plantedBy(
                                    dropCall(
                                            "broker.registry.rules.VersionDeletions",
                                            "ofSubject",
                                            "requireUnreferenced"))
                            .foundBy(RegistryHistory.REFERENCES_RESOLVE, LONG));

    private PlantedRegistryBugs() {}

    public static int highestExistingId(RegistryState state) {
        return state.versions().subjects().stream()
                .flatMap(subject -> state.versions().of(subject).values().stream())
                .mapToInt(Version::id)
                .max()
                .orElse(0);
    }

    public static CompletableFuture<RegistryState> current(SchemaStore store) {
        return CompletableFuture.completedFuture(store.current());
    }

    public static int one(List<?> list) {
        return 1;
    }

    public static int one(NavigableMap<?, ?> map) {
        return 1;
    }

    public static long sameNonce(RandomGenerator random) {
        return 1;
    }
}

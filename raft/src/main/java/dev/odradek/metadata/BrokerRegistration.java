package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The registration of a broker. Source: Kafka 4.3.1 BrokerRegistration.
///
/// @param epoch the offset of the registration in the metadata log
/// @param incarnationId generated at each start of the process
/// @param endpoints the endpoints by listener name, in registration order
/// @param rack null if the broker has no rack
/// @param directories the sorted IDs of the online log directories; empty if the broker reported
///   none
/// @param cordonedDirectories null until the broker has reported them
public record BrokerRegistration(
        int id,
        long epoch,
        Uuid incarnationId,
        Map<String, Endpoint> endpoints,
        Map<String, VersionRange> supportedFeatures,
        @Nullable String rack,
        boolean fenced,
        boolean inControlledShutdown,
        boolean isMigratingZkBroker,
        List<Uuid> directories,
        @Nullable List<Uuid> cordonedDirectories) {

    public BrokerRegistration {
        endpoints = Collections.unmodifiableMap(new LinkedHashMap<>(endpoints));
        supportedFeatures = Collections.unmodifiableMap(new LinkedHashMap<>(supportedFeatures));
        directories = directories.stream().sorted().toList();
        cordonedDirectories = cordonedDirectories == null ? null : List.copyOf(cordonedDirectories);
    }

    /// Returns the endpoint of `listener`, or empty if the broker has no such listener.
    public Optional<Endpoint> endpoint(String listener) {
        return Optional.ofNullable(endpoints.get(listener));
    }

    /// Whether the broker may lead partitions, being neither fenced nor in controlled shutdown.
    public boolean isActive() {
        return !fenced && !inControlledShutdown;
    }

    /// Whether a controlled shutdown is in progress. It ends when the broker is fenced, although
    /// [#inControlledShutdown] stays set until the next registration.
    public boolean isShuttingDown() {
        return inControlledShutdown && !fenced;
    }

    public boolean hasOnlineDirectory(Uuid directory) {
        return DirectoryId.isOnline(directory, directories);
    }

    /// Whether new replicas may be placed on the broker.
    public boolean hasUncordonedDirectory() {
        if (directories.isEmpty() || cordonedDirectories == null) {
            return true;
        }
        return !cordonedDirectories.containsAll(directories);
    }

    static BrokerRegistration of(RegisterBrokerRecord record) {
        var endpoints = new LinkedHashMap<String, Endpoint>();
        for (var e : record.endPoints()) {
            endpoints.put(
                    e.name(), new Endpoint(e.name(), e.host(), e.port(), e.securityProtocol()));
        }
        var features = new LinkedHashMap<String, VersionRange>();
        for (var f : record.features()) {
            features.put(
                    f.name(), new VersionRange(f.minSupportedVersion(), f.maxSupportedVersion()));
        }
        return new BrokerRegistration(
                record.brokerId(),
                record.brokerEpoch(),
                record.incarnationId(),
                endpoints,
                features,
                record.rack(),
                record.fenced(),
                record.inControlledShutdown(),
                record.isMigratingZkBroker(),
                record.logDirs(),
                record.cordonedLogDirs());
    }

    /// Returns a copy with the given changes. A null argument keeps the current value.
    BrokerRegistration with(
            @Nullable Boolean fencing,
            @Nullable Boolean controlledShutdown,
            @Nullable List<Uuid> newDirectories,
            @Nullable List<Uuid> newCordoned) {
        return new BrokerRegistration(
                id,
                epoch,
                incarnationId,
                endpoints,
                supportedFeatures,
                rack,
                fencing == null ? fenced : fencing,
                controlledShutdown == null ? inControlledShutdown : controlledShutdown,
                isMigratingZkBroker,
                newDirectories == null ? directories : newDirectories,
                newCordoned == null ? cordonedDirectories : newCordoned);
    }

    /// Returns the registration record for `version`, without the fields that the version does not
    /// support.
    RegisterBrokerRecord toRecord(MetadataVersion version) {
        var record =
                new RegisterBrokerRecord()
                        .brokerId(id)
                        .brokerEpoch(epoch)
                        .incarnationId(incarnationId)
                        .rack(rack)
                        .fenced(fenced)
                        .inControlledShutdown(inControlledShutdown);
        if (version.isMigrationSupported()) {
            record.isMigratingZkBroker(isMigratingZkBroker);
        }
        if (version.isDirectoryAssignmentSupported()) {
            record.logDirs(new ArrayList<>(directories));
        }
        if (version.isCordonedLogDirsSupported() && cordonedDirectories != null) {
            record.cordonedLogDirs(new ArrayList<>(cordonedDirectories));
        }
        for (var e : endpoints.values()) {
            record.endPoints()
                    .add(
                            new RegisterBrokerRecord.BrokerEndpoint()
                                    .name(e.listener())
                                    .host(e.host())
                                    .port(e.port())
                                    .securityProtocol(e.securityProtocol()));
        }
        supportedFeatures.forEach((name, range) ->
                record.features()
                        .add(
                                new RegisterBrokerRecord.BrokerFeature()
                                        .name(name)
                                        .minSupportedVersion(range.min())
                                        .maxSupportedVersion(range.max())));
        return record;
    }
}

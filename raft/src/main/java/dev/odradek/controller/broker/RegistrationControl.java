package dev.odradek.controller.broker;

import dev.odradek.controller.config.ClusterMinIsr;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.VersionRange;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.ControllerRegistrationResponse;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterBrokerResponse;
import dev.odradek.wire.message.UnregisterControllerRequest;
import dev.odradek.wire.message.UnregisterControllerResponse;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.RegisterControllerRecord;
import dev.odradek.wire.metadata.UnregisterBrokerRecord;
import dev.odradek.wire.metadata.UnregisterControllerRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Registers brokers and controllers, and assigns broker epochs. Source: Kafka 4.3.1
/// ClusterControlManager, ReplicationControlManager.
public final class RegistrationControl {
    private final ControllerSettings settings;
    private final BrokerSessions sessions;
    private final UncleanRestartListener onUncleanRestart;

    /// Notified of a broker that may have lost records.
    @FunctionalInterface
    public interface UncleanRestartListener {
        /// @param view the state before the broker's new registration
        /// @param isSuspect matches the partitions in which it may have lost them
        void accept(ClusterView view, int brokerId, Predicate<PartitionId> isSuspect);
    }

    public RegistrationControl(
            ControllerSettings settings,
            BrokerSessions sessions,
            UncleanRestartListener onUncleanRestart) {
        this.onUncleanRestart = onUncleanRestart;
        this.settings = settings;
        this.sessions = sessions;
    }

    /// Registers a new broker incarnation, or updates the registration of the current one.
    ///
    /// @param newEpoch the epoch for a new incarnation, which is the log end offset
    /// @param kraftVersion the finalized `kraft.version`
    public Decision<BrokerRegistrationResponse> register(
            ClusterView view,
            ControllerContext context,
            BrokerRegistrationRequest request,
            long newEpoch,
            short kraftVersion,
            long nowMs) {
        var response = new BrokerRegistrationResponse();
        int id = request.brokerId();
        BrokerRegistration existing = view.image().broker(id);
        ErrorCode error = check(view, context, request, existing, kraftVersion, nowMs);
        if (error != ErrorCode.NONE) {
            return Decision.responseOnly(response.errorCode(error.code()));
        }
        var record =
                new RegisterBrokerRecord()
                        .brokerId(id)
                        .incarnationId(request.incarnationId())
                        .rack(request.rack());
        for (var l : request.listeners()) {
            record.endPoints()
                    .add(
                            new RegisterBrokerRecord.BrokerEndpoint()
                                    .name(l.name())
                                    .host(l.host())
                                    .port(l.port())
                                    .securityProtocol(l.securityProtocol()));
        }
        for (var f : request.features()) {
            record.features()
                    .add(
                            new RegisterBrokerRecord.BrokerFeature()
                                    .name(f.name())
                                    .minSupportedVersion(f.minSupportedVersion())
                                    .maxSupportedVersion(f.maxSupportedVersion()));
        }
        if (view.version().isDirectoryAssignmentSupported()) {
            record.logDirs(new ArrayList<>(request.logDirs()));
        }
        var records = new ArrayList<VersionedRecord>();
        ClusterMinIsr.onRegistration(view, request).ifPresent(records::add);
        if (existing != null && existing.incarnationId().equals(request.incarnationId())) {
            record.brokerEpoch(existing.epoch())
                    .fenced(existing.fenced())
                    .inControlledShutdown(existing.inControlledShutdown());
        } else {
            boolean wasClean =
                    context.apiVersion() >= 3
                            && existing != null
                            && existing.epoch() == request.previousBrokerEpoch();
            Predicate<PartitionId> isSuspect =
                    wasClean ? _ -> false : suspects(view, existing, request);
            if (!wasClean) {
                ControllerMoment.UNCLEAN_RESTART_REGISTERED.reach();
                onUncleanRestart.accept(view, id, isSuspect);
            }
            records.addAll(cleanUp(view, id, isSuspect, request.logDirs()));
            record.brokerEpoch(newEpoch);
        }
        // The registration comes last, so that the broker retries if only the earlier records are
        // committed.
        records.add(new VersionedRecord(record, view.version().registerBrokerRecordVersion()));
        return Decision.of(records, response.brokerEpoch(record.brokerEpoch()));
    }

    private ErrorCode check(
            ClusterView view,
            ControllerContext context,
            BrokerRegistrationRequest request,
            @Nullable BrokerRegistration existing,
            short kraftVersion,
            long nowMs) {
        if (!settings.clusterId().equals(request.clusterId())) {
            return ErrorCode.INCONSISTENT_CLUSTER_ID;
        }
        if (existing != null
                && !existing.incarnationId().equals(request.incarnationId())
                && isAlive(existing, context, nowMs)) {
            return ErrorCode.DUPLICATE_BROKER_REGISTRATION;
        }
        if (request.isMigratingZkBroker()) {
            return ErrorCode.BROKER_ID_NOT_REGISTERED;
        }
        if (view.version().isDirectoryAssignmentSupported()
                && !areDirectoriesValid(view, request)) {
            return ErrorCode.INVALID_REGISTRATION;
        }
        return checkFeatures(view, request, kraftVersion);
    }

    /// Whether the previously registered incarnation counts as alive. If the registering broker
    /// runs in the active controller's own process, any earlier process that used the same
    /// directories must have exited. In that case, the earlier incarnation is alive only if another
    /// process has sent heartbeats for it.
    private boolean isAlive(BrokerRegistration earlier, ControllerContext context, long nowMs) {
        boolean isSelf = context.isLocal() && earlier.id() == settings.nodeId();
        return sessions.isValid(earlier.id(), earlier.epoch(), nowMs)
                && (!isSelf || sessions.hasRemoteHeartbeats(earlier.id(), earlier.epoch()));
    }

    private static boolean areDirectoriesValid(
            ClusterView view, BrokerRegistrationRequest request) {
        var directories = new HashSet<>(request.logDirs());
        return !directories.isEmpty()
                && directories.size() == request.logDirs().size()
                && directories.stream().noneMatch(DirectoryId::isReserved)
                && view.image().brokers().values().stream()
                        .filter(b -> b.id() != request.brokerId())
                        .noneMatch(b -> b.directories().stream().anyMatch(directories::contains));
    }

    private static ErrorCode checkFeatures(
            ClusterView view, BrokerRegistrationRequest request, short kraftVersion) {
        Map<String, Short> finalized = new HashMap<>(view.image().features().finalizedLevels());
        finalized.put(Feature.KRAFT_VERSION.featureName(), kraftVersion);
        boolean knowsMetadataVersion = false;
        var ranges = new HashMap<String, VersionRange>();
        for (var feature : request.features()) {
            short min = feature.minSupportedVersion();
            short max = feature.maxSupportedVersion();
            if (min < 0 || max < min) {
                return ErrorCode.INVALID_REQUEST;
            }
            ranges.put(feature.name(), new VersionRange(min, max));
            knowsMetadataVersion |= feature.name().equals(MetadataVersion.FEATURE_NAME);
        }
        for (var range : ranges.entrySet()) {
            if (!range.getValue().contains(finalized.getOrDefault(range.getKey(), (short) 0))) {
                return ErrorCode.UNSUPPORTED_VERSION;
            }
        }
        if (!knowsMetadataVersion) {
            return ErrorCode.INVALID_REGISTRATION;
        }
        for (var feature : finalized.entrySet()) {
            if (feature.getValue() != 0 && !ranges.containsKey(feature.getKey())) {
                return ErrorCode.UNSUPPORTED_VERSION;
            }
        }
        return ErrorCode.NONE;
    }

    /// Matches the partitions in which a broker may have lost records at an unclean restart.
    private static Predicate<PartitionId> suspects(
            ClusterView view,
            @Nullable BrokerRegistration existing,
            BrokerRegistrationRequest request) {
        ShortenedLogsTag shortened = ShortenedLogsTag.find(request);
        if (shortened == null
                || existing == null
                || existing.epoch() != shortened.previousBrokerEpoch()) {
            return _ -> true;
        }
        var ids = new HashSet<PartitionId>();
        for (TopicPartition each : shortened.partitions()) {
            if (view.image().topics().topic(each.topic()) instanceof TopicImage topic) {
                ids.add(new PartitionId(topic.id(), each.partition()));
            }
        }
        return ids::contains;
    }

    /// Returns the records that remove an earlier incarnation of a broker from its partitions.
    ///
    /// @param isSuspect matches the partitions in which it may have lost records
    /// @param directories the broker's current log directories
    private static List<VersionedRecord> cleanUp(
            ClusterView view, int id, Predicate<PartitionId> isSuspect, List<Uuid> directories) {
        if (!view.image().features().isElrEnabled()) {
            return BrokerControl.removeFromIsrs(view, id);
        }
        BiPredicate<PartitionId, PartitionRegistration> isLost =
                (key, partition) ->
                        isSuspect.test(key) || isReplaceable(partition, id, directories);
        List<VersionedRecord> records =
                view.applyTransition(
                        ClusterView.BrokerTransition.loss(id),
                        view.index().topicsOf(id),
                        (key, p) -> isComplete(p, id) && isLost.test(key, p));
        records.addAll(
                view.applyTransition(
                        ClusterView.BrokerTransition.removal(id),
                        view.index().topicsOf(id),
                        (key, p) -> p.isr().contains(id) && !isLost.test(key, p)));
        return records;
    }

    /// Whether the replica's log directory no longer exists, as after a disk replacement, and
    /// another replica has all committed records. Such a replica starts empty and must not lead
    /// until it is in sync. The only complete replica is never treated as replaceable, because its
    /// files may still reappear in another directory.
    private static boolean isReplaceable(
            PartitionRegistration partition, int id, List<Uuid> directories) {
        return DirectoryId.isMissing(partition.directory(id), directories)
                && Stream.concat(partition.isr().stream(), partition.elr().stream())
                        .anyMatch(other -> other != id);
    }

    /// Whether the broker's replica has all committed records.
    private static boolean isComplete(PartitionRegistration partition, int id) {
        return partition.isr().contains(id) || partition.elr().contains(id);
    }

    public Decision<UnregisterBrokerResponse> unregister(
            ClusterView view, UnregisterBrokerRequest request) {
        int id = request.brokerId();
        BrokerRegistration broker = view.image().broker(id);
        if (broker == null) {
            return Decision.responseOnly(
                    new UnregisterBrokerResponse()
                            .errorCode(ErrorCode.BROKER_ID_NOT_REGISTERED.code())
                            .errorMessage("Broker ID " + id + " is not currently registered"));
        }
        var records =
                new ArrayList<>(
                        view.applyTransition(
                                ClusterView.BrokerTransition.removal(id),
                                view.index().topicsOf(id),
                                p -> isComplete(p, id)));
        records.add(
                VersionedRecord.of(
                        new UnregisterBrokerRecord().brokerId(id).brokerEpoch(broker.epoch()), 0));
        return Decision.of(records, new UnregisterBrokerResponse().errorMessage(null));
    }

    /// Registers a controller (KIP-919).
    public Decision<ControllerRegistrationResponse> register(
            ClusterView view, ControllerRegistrationRequest request) {
        var response = new ControllerRegistrationResponse().errorMessage(null);
        if (!view.version().isControllerRegistrationSupported()) {
            return Decision.responseOnly(
                    response.errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                            .errorMessage(
                                    "The current MetadataVersion is too old to support controller"
                                            + " registrations."));
        }
        var record =
                new RegisterControllerRecord()
                        .controllerId(request.controllerId())
                        .incarnationId(request.incarnationId())
                        .zkMigrationReady(false);
        for (var l : request.listeners()) {
            record.endPoints()
                    .add(
                            new RegisterControllerRecord.ControllerEndpoint()
                                    .name(l.name())
                                    .host(l.host())
                                    .port(l.port())
                                    .securityProtocol(l.securityProtocol()));
        }
        for (var f : request.features()) {
            record.features()
                    .add(
                            new RegisterControllerRecord.ControllerFeature()
                                    .name(f.name())
                                    .minSupportedVersion(f.minSupportedVersion())
                                    .maxSupportedVersion(f.maxSupportedVersion()));
        }
        return Decision.atomic(List.of(VersionedRecord.of(record, 0)), response);
    }

    /// Removes the registration of a controller, so that its feature ranges no longer block
    /// upgrades (KIP-1312). The voter set does not change.
    public Decision<UnregisterControllerResponse> unregister(
            ClusterView view, UnregisterControllerRequest request) {
        int id = request.controllerId();
        ApiError error = checkUnregistration(view, id);
        var response = new UnregisterControllerResponse();
        if (error.isFailure()) {
            return Decision.responseOnly(
                    response.errorCode(error.code().code()).errorMessage(error.message()));
        }
        var record = new UnregisterControllerRecord().controllerId(id);
        return Decision.atomic(List.of(VersionedRecord.of(record, 0)), response.errorMessage(null));
    }

    private ApiError checkUnregistration(ClusterView view, int controllerId) {
        if (controllerId == settings.nodeId()) {
            return new ApiError(
                    ErrorCode.INVALID_REQUEST,
                    "Controller cannot unregister itself while it is active.");
        }
        if (!view.version().isControllerUnregistrationSupported()) {
            return new ApiError(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The current MetadataVersion is too old to support controller unregistration.");
        }
        if (!view.image().controllers().containsKey(controllerId)) {
            return new ApiError(
                    ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
                    "Controller ID " + controllerId + " is not currently registered.");
        }
        return ApiError.NONE;
    }
}

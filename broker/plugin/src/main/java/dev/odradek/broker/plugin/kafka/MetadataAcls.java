package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.security.acl.AuthorizerPlugin;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.DeleteAclsRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.metadata.authorizer.AclMutator;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;

/// Supplies the ACLs to an authorizer that stores them in the cluster metadata, such as a subclass
/// of Kafka's StandardAuthorizer. Also writes the ACL changes that the authorizer requests to the
/// metadata. Source: Kafka 4.3.1 AclPublisher.
final class MetadataAcls {
    private final Plugin<Authorizer> plugin;
    private boolean isLoaded;

    private MetadataAcls(Plugin<Authorizer> plugin) {
        this.plugin = plugin;
    }

    /// Returns empty if the authorizer stores its ACLs elsewhere.
    static Optional<MetadataAcls> of(Plugin<Authorizer> plugin) {
        return plugin.is(ClusterMetadataAuthorizer.class)
                ? Optional.of(new MetadataAcls(plugin))
                : Optional.empty();
    }

    /// Called on the metadata queue.
    void onImage(ImageDelta delta, ClusterImage image) {
        try {
            if (isLoaded) {
                var _ = call(authorizer -> change(authorizer, delta));
            } else {
                var _ = call(authorizer -> load(authorizer, image));
                isLoaded = true;
            }
        } catch (RuntimeException | LinkageError e) {
            plugin.logFailure("an ACL update", "it keeps using outdated ACLs", e);
        }
    }

    private static boolean load(ClusterMetadataAuthorizer authorizer, ClusterImage image) {
        Map<org.apache.kafka.common.Uuid, StandardAcl> all = new HashMap<>();
        image.acls()
                .byId()
                .forEach((id, entry) -> all.put(KafkaUuids.toKafka(id), Acls.standard(entry)));
        authorizer.loadSnapshot(all);
        authorizer.completeInitialLoad();
        return true;
    }

    /// Applies an ACL change. DENY entries are added first and removed last, so that no
    /// intermediate state allows more than the states before and after the change.
    private static boolean change(ClusterMetadataAuthorizer authorizer, ImageDelta delta) {
        Map<Uuid, AclEntry> before = delta.before().acls().byId();
        for (boolean denials : new boolean[] {true, false}) {
            delta.acls()
                    .forEach((id, now) -> {
                        if (now.isPresent() && isDenial(now.get()) == denials) {
                            authorizer.addAcl(KafkaUuids.toKafka(id), Acls.standard(now.get()));
                        }
                    });
            delta.acls()
                    .forEach((id, now) -> {
                        AclEntry removed = before.get(id);
                        if (now.isEmpty() && removed != null && isDenial(removed) != denials) {
                            authorizer.removeAcl(KafkaUuids.toKafka(id));
                        }
                    });
        }
        return true;
    }

    private static boolean isDenial(AclEntry entry) {
        return AclEntry.PermissionType.of(entry.permissionType()) == AclEntry.PermissionType.DENY;
    }

    private <R> R call(java.util.function.Function<ClusterMetadataAuthorizer, R> invocation) {
        return plugin.call(authorizer -> invocation.apply((ClusterMetadataAuthorizer) authorizer));
    }

    void changeBy(AuthorizerPlugin.AclMutator acls) {
        var _ =
                call(authorizer -> {
                    authorizer.setAclMutator(new Mutator(acls));
                    return true;
                });
    }

    private record Mutator(AuthorizerPlugin.AclMutator acls) implements AclMutator {
        @Override
        public CompletableFuture<List<AclCreateResult>> createAcls(
                ControllerRequestContext context, List<AclBinding> bindings) {
            var request = new CreateAclsRequest();
            bindings.forEach(binding -> request.creations().add(Acls.creation(binding)));
            var results = new CompletableFuture<List<AclCreateResult>>();
            acls.create(
                    request,
                    response ->
                            results.complete(
                                    response.results().stream()
                                            .map(each ->
                                                    failure(each.errorCode(), each.errorMessage())
                                                            .map(AclCreateResult::new)
                                                            .orElse(AclCreateResult.SUCCESS))
                                            .toList()));
            return results;
        }

        @Override
        public CompletableFuture<List<AclDeleteResult>> deleteAcls(
                ControllerRequestContext context, List<AclBindingFilter> filters) {
            var request = new DeleteAclsRequest();
            filters.forEach(filter -> request.filters().add(Acls.deletion(filter)));
            var results = new CompletableFuture<List<AclDeleteResult>>();
            acls.delete(
                    request,
                    response ->
                            results.complete(
                                    response.filterResults().stream()
                                            .map(each ->
                                                    failure(each.errorCode(), each.errorMessage())
                                                            .map(AclDeleteResult::new)
                                                            .orElseGet(() ->
                                                                    new AclDeleteResult(
                                                                            each
                                                                                    .matchingAcls()
                                                                                    .stream()
                                                                                    .map(
                                                                                            Acls
                                                                                                    ::binding)
                                                                                    .map(
                                                                                            AclBindingDeleteResult
                                                                                                    ::new)
                                                                                    .toList())))
                                            .toList()));
            return results;
        }

        private static Optional<ApiException> failure(
                short code, @org.jspecify.annotations.Nullable String message) {
            Errors error = Errors.forCode(code);
            return error == Errors.NONE ? Optional.empty() : Optional.of(error.exception(message));
        }
    }
}

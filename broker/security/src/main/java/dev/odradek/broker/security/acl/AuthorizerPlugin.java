package dev.odradek.broker.security.acl;

import dev.odradek.broker.config.Listener;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// A custom authorizer for one role of the node. It may store its ACLs anywhere, including in the
/// cluster metadata. All methods may block.
public interface AuthorizerPlugin extends Authorizer {
    /// The information about the node that is passed to the authorizer.
    ///
    /// @param listeners the advertised listeners of the role
    /// @param earlyListeners the names of the listeners that open before the ACLs are loaded
    record Node(String clusterId, int id, List<Listener> listeners, List<String> earlyListeners) {}

    /// Modifies the ACLs in the cluster metadata.
    interface AclMutator {
        /// @param reply called once, on any thread
        void create(CreateAclsRequest request, Consumer<CreateAclsResponse> reply);

        /// @param reply called once, on any thread
        void delete(DeleteAclsRequest request, Consumer<DeleteAclsResponse> reply);
    }

    /// Starts loading the ACLs.
    ///
    /// @return for each listener name, a stage that completes when the listener may open
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the authorizer cannot
    ///   start
    Map<String, CompletionStage<Void>> start(Node node);

    /// Applies ACL changes from the metadata image, if the authorizer stores its ACLs there. Called
    /// on the metadata queue.
    void onImage(ImageDelta delta, ClusterImage image);

    /// Provides the means to modify the ACLs in the cluster metadata. Called on controllers only.
    void setAclMutator(AclMutator acls);

    /// Handles a DescribeAcls request that has already been authorized.
    DescribeAclsResponse describe(DescribeAclsRequest request);

    /// Handles a CreateAcls request that has already been authorized.
    ///
    /// @param reply called once, on any thread
    void create(Client client, CreateAclsRequest request, Consumer<CreateAclsResponse> reply);

    /// Handles a DeleteAcls request that has already been authorized.
    ///
    /// @param reply called once, on any thread
    void delete(Client client, DeleteAclsRequest request, Consumer<DeleteAclsResponse> reply);
}

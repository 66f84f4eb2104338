package dev.odradek.broker.tier.store;

import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;

/// Creates the store and the catalog that a node's configuration selects.
///
/// Each method is called once while the broker opens, and only if tiered storage is enabled. It
/// must not wait for another system. It throws an
/// [dev.odradek.broker.config.setting.InvalidSettingException] if the configuration is unusable.
/// The caller closes the result.
public interface TierBackends {
    SegmentStore store(NodeContext node);

    /// @param controller creates the topic of the built-in catalog
    SegmentCatalog catalog(NodeContext node, ControllerClient controller);
}

/// Tiered storage (KIP-405). This package assembles its components; a node loads them only with
/// `remote.log.storage.system.enable=true`.
@NullMarked
package dev.odradek.broker.tier;

import org.jspecify.annotations.NullMarked;

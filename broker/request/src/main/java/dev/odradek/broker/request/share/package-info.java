/// Handlers for share groups: membership, fetches, acknowledgments and share state.
@NullMarked
package dev.odradek.broker.request.share;

import org.jspecify.annotations.NullMarked;

/// The built-in segment store: segments as objects in a bucket, in the layout of Aiven's tiered
/// storage plug-in, so that each can read what the other wrote.
@NullMarked
package dev.odradek.broker.tier.bucket;

import org.jspecify.annotations.NullMarked;

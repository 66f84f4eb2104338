/// The S3 client of the built-in store. This module and the AWS SDK are not on the broker's class
/// path: a class loader of their own loads them when a bucket is configured. Logging through SLF4J
/// is discarded there.
@NullMarked
package dev.odradek.broker.s3;

import org.jspecify.annotations.NullMarked;

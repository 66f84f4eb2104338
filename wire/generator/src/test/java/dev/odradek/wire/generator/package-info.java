/// Tests of the generator, which compare the source generated from sample schemas with golden
/// files.
///
/// Each test runs on a single thread.
@NullMarked
package dev.odradek.wire.generator;

import org.jspecify.annotations.NullMarked;

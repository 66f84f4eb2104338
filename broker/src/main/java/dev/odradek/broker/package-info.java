/// The process and the order of its parts. `Main` starts a node, and `EmbeddedNode` runs one inside
/// another process. Start with `Server`, which lists the parts of every node; `BrokerServer` and
/// `ControllerServer` add those of each role. Each part assembles itself in its own package.
///
/// | sub-package | content |
/// | --- | --- |
/// | `storage` | the storage tool, and the checks of directories at startup |
/// | `training` | the training run that creates the JVM's ahead-of-time cache |
///
/// The other sub-packages are in the Maven modules under `broker/`; see `docs/internals/architecture.md`.
///
/// Threads: start and stop run on the main thread and the shutdown hook; everything else on the
/// owners that the parts name.
@NullMarked
package dev.odradek.broker;

import org.jspecify.annotations.NullMarked;

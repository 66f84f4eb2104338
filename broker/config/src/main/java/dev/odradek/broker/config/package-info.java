/// The settings of one node, parsed and validated against each other. Other packages read them
/// through `BrokerConfig` and `TopicConfig`. `CrossChecks` validates combinations of settings, and
/// `DynamicRules` decides which may change at run time.
///
/// | sub-package | content |
/// | --- | --- |
/// | `setting` | the definition of a setting: type, default, bounds, unit and update mode |
/// | `table` | every setting of Apache Kafka and our own, in one class per subject |
/// | `file` | `server.properties`, command-line overrides and config providers |
/// | `admin` | validation and description of configurations for the admin API |
///
/// Files: reads `server.properties` and the files that its config providers name; writes none.
///
/// Threads: any. Everything here is immutable once built.
@NullMarked
package dev.odradek.broker.config;

import org.jspecify.annotations.NullMarked;

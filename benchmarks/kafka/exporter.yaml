# Configuration of the JMX exporter in Apache Kafka's process. Exports every numeric MBean attribute, as Odradek does.
lowercaseOutputName: true
rules:
  - pattern: ".*"

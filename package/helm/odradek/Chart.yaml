apiVersion: v2
name: odradek
description: A cluster of Odradek, a drop-in replacement for the Apache Kafka broker
type: application
version: 1.2.0
appVersion: 1.2.0
kubeVersion: ">=1.28.0-0"
keywords: [kafka, kraft, streaming]

# Logging of a node: to standard output, and to files that are rolled every hour. Changes take effect at the next start. This
# configuration is built into the node. If you change it, the node loads log4j to read it, and starts slightly slower.
Configuration:
  Properties:
    Property:
      - name: pattern
        value: "[%d] %p %m (%c)%n"
      - name: hour
        value: "%d{yyyy-MM-dd-HH}"
  Appenders:
    Console:
      name: stdout
      PatternLayout:
        pattern: "${pattern}"
    RollingFile:
      - name: server
        fileName: "${sys:kafka.logs.dir}/server.log"
        filePattern: "${sys:kafka.logs.dir}/server.log.${hour}"
        PatternLayout:
          pattern: "${pattern}"
        TimeBasedTriggeringPolicy: {}
      - name: controller
        fileName: "${sys:kafka.logs.dir}/controller.log"
        filePattern: "${sys:kafka.logs.dir}/controller.log.${hour}"
        PatternLayout:
          pattern: "${pattern}"
        TimeBasedTriggeringPolicy: {}
      - name: stateChange
        fileName: "${sys:kafka.logs.dir}/state-change.log"
        filePattern: "${sys:kafka.logs.dir}/state-change.log.${hour}"
        PatternLayout:
          pattern: "${pattern}"
        TimeBasedTriggeringPolicy: {}
      - name: cleaner
        fileName: "${sys:kafka.logs.dir}/log-cleaner.log"
        filePattern: "${sys:kafka.logs.dir}/log-cleaner.log.${hour}"
        PatternLayout:
          pattern: "${pattern}"
        TimeBasedTriggeringPolicy: {}
      - name: authorizer
        fileName: "${sys:kafka.logs.dir}/kafka-authorizer.log"
        filePattern: "${sys:kafka.logs.dir}/kafka-authorizer.log.${hour}"
        PatternLayout:
          pattern: "${pattern}"
        TimeBasedTriggeringPolicy: {}
      - name: request
        fileName: "${sys:kafka.logs.dir}/kafka-request.log"
        filePattern: "${sys:kafka.logs.dir}/kafka-request.log.${hour}"
        PatternLayout:
          pattern: "${pattern}"
        TimeBasedTriggeringPolicy: {}
  Loggers:
    # Libraries and plug-ins.
    Root:
      level: WARN
      AppenderRef:
        - ref: stdout
        - ref: server
    Logger:
      # The node itself. Kafka's logger names apply.
      - name: kafka
        level: INFO
      - name: org.apache.kafka
        level: INFO
      - name: org.apache.kafka.controller
        level: INFO
        additivity: false
        AppenderRef:
          - ref: stdout
          - ref: controller
      - name: org.apache.kafka.storage.internals.log.LogCleaner
        level: INFO
        additivity: false
        AppenderRef:
          - ref: stdout
          - ref: cleaner
      - name: state.change.logger
        level: INFO
        additivity: false
        AppenderRef:
          - ref: stdout
          - ref: stateChange
      # INFO logs denied operations. DEBUG also logs allowed operations.
      - name: kafka.authorizer.logger
        level: INFO
        additivity: false
        AppenderRef:
          ref: authorizer
      # DEBUG logs every request.
      - name: kafka.request.logger
        level: WARN
        additivity: false
        AppenderRef:
          ref: request

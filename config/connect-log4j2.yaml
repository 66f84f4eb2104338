# Logging of a Kafka Connect worker: to standard output and to logs/connect.log, which is rolled every hour.
Configuration:
  Properties:
    Property:
      - name: pattern
        # The context names the connector and its task.
        value: "[%d] %p %X{connector.context}%m (%c:%L)%n"
  Appenders:
    Console:
      name: stdout
      PatternLayout:
        pattern: "${pattern}"
    RollingFile:
      name: file
      fileName: "${sys:kafka.logs.dir}/connect.log"
      filePattern: "${sys:kafka.logs.dir}/connect-%d{yyyy-MM-dd-HH}.log"
      PatternLayout:
        pattern: "${pattern}"
      TimeBasedTriggeringPolicy:
        interval: 1
        modulate: true
  Loggers:
    Root:
      level: INFO
      AppenderRef:
        - ref: stdout
        - ref: file

# Keys without a value, as they remain when their entries are commented out. Helm deletes their defaults.
image: {pullSecrets: }
settings:
brokers: {settings: , nodeSelector: , tolerations: , affinity: }
controllers: {settings: , nodeSelector: , tolerations: , affinity: }
tls: {extraDnsNames: }
external: {sourceRanges: , annotations: , bootstrapAnnotations: }
networkPolicy: {clients: , http: }
monitoring: {podMonitor: {labels: }}
serviceAccount: {annotations: }
podLabels:
podAnnotations:
jvmOptions:
extraEnv:
extraVolumes:
extraVolumeMounts:
extraInitContainers:

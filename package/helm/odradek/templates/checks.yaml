{{- include "odradek.checkValues" . -}}
{{- include "odradek.checkExternal" . -}}
{{- include "odradek.checkName" . -}}
{{- include "odradek.checkSecrets" . -}}
{{- range splitList " " (include "odradek.roles" .) -}}
{{- include "odradek.checkSettings" (dict "root" $ "role" .) -}}
{{- include "odradek.checkUpgrade" (dict "root" $ "role" .) -}}
{{- end -}}

{{- define "pinfold.config" -}}
data: /var/lib/pinfold
gc.watermark: 80
admin.token-file: admin.token
admin.join-token-file: join.token
cluster.credentials-file: users.yaml
{{- if not .Values.existingSecrets.credentials }}
webhooks.key-file: webhooks.key
{{- end }}
{{- range $api, $port := include "pinfold.apis" . | fromYaml }}
{{ $api }}.enabled: true
{{ $api }}.listen: 0.0.0.0:{{ $port }}
{{ $api }}.tls.certificate-file: api/tls.crt
{{ $api }}.tls.key-file: api/tls.key
{{- end }}
{{- if .Values.gateway.enabled }}
gateway.listen: 0.0.0.0:8080
{{- if eq .Values.gateway.serviceType "ClusterIP" }}
# An Ingress terminates TLS. Any other Service type needs gateway.tls or gateway.plaintext in "config".
gateway.plaintext: true
{{- end }}
{{- end }}
{{- $running := list }}
{{- range $name, $own := include "pinfold.storageSets" . | fromJson }}
{{- if $own.replicas }}{{ $running = append $running $name }}{{ end }}
{{- end }}
{{- with first $running }}
ipfs.add-api: http://{{ . }}-0.{{ $.Release.Name }}-storage.{{ include "pinfold.domain" $ }}:5001
ipfs.add-authorization-file: kubo.token
{{- end }}
{{- if gt (int .Values.members) 1 }}
store: replicated
replicated.listen: 0.0.0.0:9098
replicated.tls: member
replicated.members:
  {{- range include "pinfold.hosts" . | fromYamlArray }}
  - {{ splitList "." . | first }}={{ . }}:9098
  {{- end }}
{{- end }}
{{- with .Values.backup.to | trimSuffix "/" }}
{{- if and (eq . "/backup") (not $.Values.backup.existingClaim) }}
{{- fail "backup.to=/backup needs backup.existingClaim" }}
{{- end }}
backup.to: {{ print . "/pins" | quote }}
backup.key-file: backup.key
backup.restore-if-empty: true
{{- if $.Values.backup.content }}
backup.content.to: {{ print . "/content" | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* The dotted names of all keys in a map, separated by spaces. Arguments: a prefix and the map. */}}
{{- define "pinfold.keys" -}}
{{- range $key, $value := last . }} {{ first $ }}{{ $key }}
{{- if kindIs "map" $value }}{{ include "pinfold.keys" (list (print (first $) $key ".") $value) }}{{ end }}
{{- end }}
{{- end }}

{{- $config := include "pinfold.config" . | fromYaml }}
{{- $seen := dict }}
{{- range include "pinfold.keys" (list "" .Values.config) | splitList " " }}
{{- if hasKey $seen . }}
{{- fail (print "config has the key " . " in both nested and dotted form: use one form; in --set, write a dot in a key as \\.") }}
{{- end }}
{{- $_ := set $seen . true }}
{{- $_ := unset $config (replace "backup.key-command" "backup.key-file" .) }}
{{- end }}
{{- range $key, $value := .Values.config }}
{{- $_ := set $config $key $value }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-server
  labels: {{ include "pinfold.labels" (list . "server") }}
data:
  pinfold.yaml: |
    {{- range $key, $value := $config }}
    {{ $key }}: {{ toJson $value }}
    {{- end }}

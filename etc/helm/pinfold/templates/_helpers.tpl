{{/* The labels of a component. Arguments: the root context and the component. */}}
{{- define "pinfold.labels" -}}
{app.kubernetes.io/name: pinfold, app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}, app.kubernetes.io/component: {{ last . }}}
{{- end }}

{{/* The name of a Secret. Arguments: the root context and a key of existingSecrets. */}}
{{- define "pinfold.secret" -}}
{{ get (first .).Values.existingSecrets (last .) | default (printf "%s-%s" (first .).Release.Name (last .)) }}
{{- end }}

{{- define "pinfold.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS names of the server pods, as a YAML list. */}}
{{- define "pinfold.hosts" -}}
{{- range until (int .Values.members) }}
- {{ $.Release.Name }}-server-{{ . }}.{{ $.Release.Name }}-server.{{ include "pinfold.domain" $ }}
{{- end }}
{{- end }}

{{/* The ports for clients, by name. */}}
{{- define "pinfold.apis" -}}
cluster: 9094
admin: 9096
pinning: 9097
{{- if .Values.documents.enabled }}
mongodb: 27017
{{- end }}
{{- end }}

{{- define "pinfold.containerSecurity" -}}
{allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{/* The values of each StatefulSet of storage pods, by its name, as JSON. */}}
{{- define "pinfold.storageSets" -}}
{{- $common := omit .Values.storage "groups" }}
{{- $sets := dict }}
{{- if $common.replicas }}
{{- $_ := set $sets (print .Release.Name "-storage") $common }}
{{- end }}
{{- range $name, $group := .Values.storage.groups }}
{{- $own := deepCopy $common }}
{{- range $key, $value := $group }}
{{- $_ := set $own $key $value }}
{{- end }}
{{- $_ := set $sets (print $.Release.Name "-storage-" $name) (set $own "group" $name) }}
{{- end }}
{{- toJson $sets }}
{{- end }}

{{/*
A line for "ipfs config" for each value in a map. Arguments: a prefix and the map. Kubo replaces all that a key names, so nested
keys are joined. Below a section, a map stays whole if its own key or one of its keys, such as a host name, has a dot.
*/}}
{{- define "pinfold.kuboConfig" -}}
{{- range $key, $value := last . }}
{{- if and (kindIs "map" $value) (not (contains "." $key)) (or (not (first $)) (and $value (not (keys $value | join "" | contains ".")))) }}
{{- include "pinfold.kuboConfig" (list (print (first $) $key ".") $value) }}
{{- else }}
{{ first $ }}{{ $key }} {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields that all pods share. Arguments: the root context, the values of the pods, and the component. */}}
{{- define "pinfold.pod" -}}
{{- $values := (first .).Values }}
{{- $own := index . 1 -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: 60
securityContext: {{ toJson $values.podSecurityContext }}
imagePullSecrets: {{ toJson $values.imagePullSecrets }}
nodeSelector: {{ toJson $own.nodeSelector }}
tolerations: {{ toJson $own.tolerations }}
{{- with $own.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: {{ if $own.requireZones }}DoNotSchedule{{ else }}ScheduleAnyway{{ end }}
    labelSelector:
      matchLabels: {{ include "pinfold.labels" . }}
      matchExpressions:
        - {key: pinfold/group, operator: {{ with $own.group }}In, values: [{{ quote . }}]{{ else }}DoesNotExist{{ end }}}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{ include "pinfold.labels" . }}
{{- end }}

{{/* The volume claim of a StatefulSet. The argument is the component's values. */}}
{{- define "pinfold.claim" -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: data
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .storageClass }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests: {storage: {{ .size }}}
{{- end }}

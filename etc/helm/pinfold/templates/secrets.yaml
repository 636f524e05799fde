{{- /* Existing values are reused. The Secrets outlive the release, as its volumes do. */}}
{{- if not .Values.existingSecrets.credentials }}
{{- $name := include "pinfold.secret" (list . "credentials") }}
{{- $password := randAlphaNum 43 }}
{{- $new := dict
  "admin.token" (randAlphaNum 43)
  "join.token" (randAlphaNum 43)
  "webhooks.key" (sha256sum (randAlphaNum 64))
  "kubo.token" (print "bearer:" (randAlphaNum 43))
  "users.yaml" (printf "cluster: %q\n" $password)
  "cluster.credentials" (print "cluster:" $password) }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- /* A join token expires, so new storage pods need a new one. */}}
{{- $replicas := toString .Values.storage.replicas }}
{{- if ne (get $old "storage.replicas") (b64enc $replicas) }}
{{- $old = omit $old "join.token" "storage.replicas" }}
{{- end }}
{{- $_ := set $new "storage.replicas" $replicas }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{ include "pinfold.labels" (list . "server") }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range $key, $value := $new }}
  {{ $key }}: {{ get $old $key | default (b64enc $value) }}
  {{- end }}
{{- end }}

{{- $hosts := include "pinfold.hosts" . | fromYamlArray }}
{{- $service := print .Release.Name "." .Release.Namespace }}
{{- $aliases := list "localhost" .Release.Name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) }}
{{- $certificates := dict "api-tls" (concat $hosts $aliases .Values.hostNames) }}
{{- if gt (int .Values.members) 1 }}
{{- $_ := set $certificates "member-tls" $hosts }}
{{- end }}
{{- range $kind, $names := $certificates }}
{{- if not (get $.Values.existingSecrets $kind) }}
{{- $name := include "pinfold.secret" (list $ $kind) }}
{{- $data := (lookup "v1" "Secret" $.Release.Namespace $name).data | default dict }}
{{- if not $data }}
{{- $ca := genCA (print $name " CA") 3650 }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "ca.key" (b64enc $ca.Key) }}
{{- end }}
{{- /* If the names have changed, the same CA issues a new certificate. */}}
{{- $listed := join "," $names | b64enc }}
{{- if ne (get $data "names") $listed }}
{{- $ca := buildCustomCert (get $data "ca.crt") (get $data "ca.key") }}
{{- $issued := genSignedCert $name (list "127.0.0.1") $names 3650 $ca }}
{{- $data = merge (dict "names" $listed "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key)) $data }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}
  labels: {{ include "pinfold.labels" (list $ "server") }}
  annotations:
    helm.sh/resource-policy: keep
data: {{ toJson $data }}
{{- end }}
{{- end }}

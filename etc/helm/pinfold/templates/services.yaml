{{- $labels := include "pinfold.labels" (list . "server") }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec:
  type: {{ .Values.server.serviceType | default "ClusterIP" }}
  selector: {{ $labels }}
  ports:
    {{- /* MongoDB drivers need the pods' own names, because a cursor exists on one member. */}}
    {{- range $api, $port := omit (include "pinfold.apis" . | fromYaml) "mongodb" }}
    - {name: {{ $api }}, port: {{ $port }}, targetPort: {{ $api }}}
    {{- end }}
{{- if .Values.gateway.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-gateway
  labels: {{ $labels }}
spec:
  type: {{ .Values.gateway.serviceType }}
  selector: {{ $labels }}
  ports:
    - {name: gateway, port: 8080, targetPort: gateway}
{{- end }}
{{- range list "server" "storage" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ . }}
  labels: {{ include "pinfold.labels" (list $ .) }}
spec:
  clusterIP: None
  # Pods must find each other in order to become ready.
  publishNotReadyAddresses: true
  selector: {{ include "pinfold.labels" (list $ .) }}
{{- end }}

{{- range list "server" "storage" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $.Release.Name }}-{{ . }}
  labels: {{ include "pinfold.labels" (list $ .) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "pinfold.labels" (list $ .) }}
{{- end }}

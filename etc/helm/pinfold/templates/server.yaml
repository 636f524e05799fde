{{- $name := print .Release.Name "-server" }}
{{- $labels := include "pinfold.labels" (list . "server") }}
{{- $replicated := gt (int .Values.members) 1 }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
{{- fail "the release name must start with a letter, and have at most 40 letters, digits and hyphens" }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if ne (get .metadata.annotations "pinfold/members") (toString $.Values.members) }}
{{- fail "members cannot be changed: restore a backup into a new release" }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
  annotations:
    pinfold/members: {{ quote .Values.members }}
spec:
  replicas: {{ .Values.members }}
  serviceName: {{ $name }}
  # No member is ready without the others. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $labels }}
  volumeClaimTemplates:
    {{- include "pinfold.claim" .Values.server | nindent 4 }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum }}
        # The servers read the join token at startup, and it changes with this number.
        pinfold/storage-replicas: {{ quote .Values.storage.replicas }}
        {{- range $key, $value := .Values.server.podAnnotations }}
        {{ quote $key }}: {{ quote $value }}
        {{- end }}
    spec:
      {{- include "pinfold.pod" (list . .Values.server "server") | nindent 6 }}
      {{- with .Values.server.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: server
          image: {{ required "server.image is required" .Values.server.image | quote }}
          args: [serve, --config, /etc/pinfold/pinfold.yaml]
          env:
            {{- if $replicated }}
            - name: PINFOLD_REPLICATED_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- end }}
            # For commands in "kubectl exec".
            - {name: PINFOLD_CONFIG, value: /etc/pinfold/pinfold.yaml}
            - {name: PINFOLD_ADMIN, value: "https://localhost:9096"}
            - {name: PINFOLD_HOST, value: "https://localhost:9094"}
            - {name: PINFOLD_CA, value: /etc/pinfold/api/ca.crt}
            - {name: PINFOLD_TOKEN_FILE, value: /etc/pinfold/admin.token}
            - {name: PINFOLD_CREDENTIALS_FILE, value: /etc/pinfold/cluster.credentials}
            {{- range .Values.server.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            {{- range $api, $port := include "pinfold.apis" . | fromYaml }}
            - {name: {{ $api }}, containerPort: {{ $port }}}
            {{- end }}
            {{- if .Values.gateway.enabled }}
            - {name: gateway, containerPort: 8080}
            {{- end }}
          # A restore can take hours before the server listens.
          startupProbe:
            httpGet: {scheme: HTTPS, port: admin, path: /health/live}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 17280
          livenessProbe:
            httpGet: {scheme: HTTPS, port: admin, path: /health/live}
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: admin, path: "/health/ready?shards"}
            periodSeconds: 5
            timeoutSeconds: 10
          {{- if $replicated }}
          # Services need time to stop routing to a terminating pod.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          {{- end }}
          resources: {{ toJson .Values.server.resources }}
          securityContext: {{ include "pinfold.containerSecurity" . }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/pinfold}
            - {name: config, mountPath: /etc/pinfold, readOnly: true}
            {{- if .Values.backup.existingClaim }}
            - {name: backup, mountPath: /backup}
            {{- end }}
      volumes:
        {{- with .Values.backup.existingClaim }}
        - name: backup
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $name }}}
              - secret: {name: {{ include "pinfold.secret" (list . "credentials") }}}
              {{- range $kind := ternary (list "api" "member") (list "api") $replicated }}
              - secret:
                  name: {{ include "pinfold.secret" (list $ (print $kind "-tls")) }}
                  items:
                    {{- range list "tls.crt" "tls.key" "ca.crt" }}
                    - {key: {{ . }}, path: {{ $kind }}/{{ . }}}
                    {{- end }}
              {{- end }}
              {{- if .Values.backup.to }}
              - secret: {name: {{ required "backup.to needs backup.existingSecret" .Values.backup.existingSecret | quote }}}
              {{- end }}
              {{- range .Values.server.extraSecrets }}
              - secret: {name: {{ quote . }}}
              {{- end }}

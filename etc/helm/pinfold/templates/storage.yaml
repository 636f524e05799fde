{{- if .Values.storage.replicas }}
{{- $labels := include "pinfold.labels" (list . "storage") }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-storage
  labels: {{ $labels }}
spec:
  replicas: {{ .Values.storage.replicas }}
  serviceName: {{ .Release.Name }}-storage
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $labels }}
  volumeClaimTemplates:
    {{- include "pinfold.claim" .Values.storage | nindent 4 }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      {{- include "pinfold.pod" (list . "storage") | nindent 6 }}
      containers:
        - name: kubo
          image: {{ quote .Values.kubo.image }}
          command:
            - sh
            - -c
            - {{ .Files.Get "files/start-kubo.sh" | toJson }}
          env:
            - {name: HOME, value: /data/ipfs}
            - {name: IPFS_PATH, value: /data/ipfs/repository}
            - name: KUBO_CONFIG
              value: |
                Datastore.StorageMax "{{ .Values.storage.size }}B"
                {{- range $key, $value := .Values.kubo.config }}
                {{ $key }} {{ toJson $value }}
                {{- end }}
          ports:
            - {name: swarm, containerPort: 4001}
            - {name: swarm-udp, containerPort: 4001, protocol: UDP}
          resources: {{ toJson .Values.kubo.resources }}
          securityContext: {{ include "pinfold.containerSecurity" . }}
          volumeMounts:
            - {name: data, mountPath: /data/ipfs}
            - {name: config, mountPath: /etc/pinfold, readOnly: true}
        - name: agent
          image: {{ required "agent.image is required" .Values.agent.image | quote }}
          args:
            - agent
            # A Service could hide the pod's address, which the gateway needs.
            - --server=https://{{ include "pinfold.hosts" . | fromYamlArray | join ":9096,https://" }}:9096
            - --ca=/etc/pinfold/ca.crt
            - --join-token-file=/etc/pinfold/join.token
            - --ipfs-authorization-file=/etc/pinfold/kubo.token
            # The peer's token shares the volume of the daemon's identity, so neither outlives the other.
            - --state-dir=/data/ipfs/agent
            {{- range .Values.agent.args }}
            - {{ quote . }}
            {{- end }}
          readinessProbe:
            exec:
              command: [sh, -c, 'find "$PINFOLD_AGENT_HEALTH_FILE" -mmin -1 | grep -q .']
            timeoutSeconds: 5
          resources: {{ toJson .Values.agent.resources }}
          securityContext: {{ include "pinfold.containerSecurity" . }}
          volumeMounts:
            - {name: data, mountPath: /data/ipfs}
            - {name: config, mountPath: /etc/pinfold, readOnly: true}
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ include "pinfold.secret" (list . "credentials") }}
                  items:
                    - {key: join.token, path: join.token}
                    - {key: kubo.token, path: kubo.token}
              - secret:
                  name: {{ include "pinfold.secret" (list . "api-tls") }}
                  items:
                    - {key: ca.crt, path: ca.crt}
---
# Kubo's gateway has no authentication and applies no denylist, so only the servers may reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-storage
  labels: {{ $labels }}
spec:
  podSelector:
    matchLabels: {{ $labels }}
  ingress:
    - ports: [{port: 4001, protocol: TCP}, {port: 4001, protocol: UDP}]
    - ports: [{port: 5001, protocol: TCP}, {port: 8080, protocol: TCP}]
      from:
        - podSelector:
            matchLabels: {{ include "pinfold.labels" (list . "server") }}
{{- end }}

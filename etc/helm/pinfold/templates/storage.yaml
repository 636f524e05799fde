{{- $labels := include "pinfold.labels" (list . "storage") }}
{{- $sets := include "pinfold.storageSets" . | fromJson }}
{{- $swarm := .Values.swarm | default dict }}
{{- $announce := $swarm.announce | default dict }}
{{- $unknown := deepCopy $announce }}
{{- range $name, $own := $sets }}
{{- if gt (len $name) 52 }}
{{- fail (print $name " has more than 52 characters: shorten the name of the release or the group") }}
{{- end }}
{{- /* A StatefulSet adopts only pods with its name, so the selector of the pods without a group may match the others. */}}
{{- $selector := include "pinfold.labels" (list $ "storage") | print "labels: " | fromYaml | dig "labels" dict }}
{{- with $own.group }}
{{- $_ := set $selector "pinfold/group" . }}
{{- end }}
{{- $pods := list }}
{{- range until (int $own.replicas) }}
{{- $pods = append $pods (print $name "-" .) }}
{{- $_ := unset $unknown (last $pods) }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  replicas: {{ int $own.replicas }}
  serviceName: {{ $.Release.Name }}-storage
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $selector }}
  volumeClaimTemplates:
    {{- include "pinfold.claim" $own | nindent 4 }}
  template:
    metadata:
      labels: {{ toJson $selector }}
      annotations: {{ toJson ($own.podAnnotations | default dict) }}
    spec:
      {{- include "pinfold.pod" (list $ $own "storage") | nindent 6 }}
      containers:
        - name: kubo
          image: {{ quote $.Values.kubo.image }}
          command:
            - sh
            - -c
            - {{ $.Files.Get "files/start-kubo.sh" | toJson }}
          env:
            - {name: HOME, value: /data/ipfs}
            - {name: IPFS_PATH, value: /data/ipfs/repository}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: KUBO_ANNOUNCE
              value: |
                # Pods of {{ $name }}
                {{- range $pod := $pods }}
                {{- with get $announce $pod }}
                {{ $pod }} {{ toJson . }}
                {{- end }}
                {{- end }}
            - name: KUBO_CONFIG
              value: |
                Datastore.StorageMax "{{ $own.size }}B"
                {{- include "pinfold.kuboConfig" (list "" $.Values.kubo.config) | replace "\n" "\n                " }}
          ports:
            - {name: swarm, containerPort: 4001}
            - {name: swarm-udp, containerPort: 4001, protocol: UDP}
            - {name: gateway, containerPort: 8080}
          # The CID is that of an empty block, which needs no storage. A migration of the repository can take an hour.
          startupProbe:
            httpGet: {scheme: HTTP, port: gateway, path: /ipfs/bafkqaaa}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {scheme: HTTP, port: gateway, path: /ipfs/bafkqaaa}
            timeoutSeconds: 10
            failureThreshold: 12
          resources: {{ toJson $.Values.kubo.resources }}
          securityContext: {{ include "pinfold.containerSecurity" $ }}
          volumeMounts:
            - {name: data, mountPath: /data/ipfs}
            - {name: config, mountPath: /etc/pinfold, readOnly: true}
        - name: agent
          image: {{ required "agent.image is required" $.Values.agent.image | quote }}
          args:
            - agent
            # A Service could hide the pod's address, which the gateway needs.
            - --server=https://{{ include "pinfold.hosts" $ | fromYamlArray | join ":9096,https://" }}:9096
            - --ca=/etc/pinfold/ca.crt
            - --join-token-file=/etc/pinfold/join.token
            - --ipfs-authorization-file=/etc/pinfold/kubo.token
            # The peer's token shares the volume of the daemon's identity, so neither outlives the other.
            - --state-dir=/data/ipfs/agent
            {{- range $.Values.agent.args }}
            - {{ quote . }}
            {{- end }}
          readinessProbe:
            exec:
              command: [sh, -c, 'find "$PINFOLD_AGENT_HEALTH_FILE" -mmin -1 | grep -q .']
            timeoutSeconds: 5
          resources: {{ toJson $.Values.agent.resources }}
          securityContext: {{ include "pinfold.containerSecurity" $ }}
          volumeMounts:
            - {name: data, mountPath: /data/ipfs}
            - {name: config, mountPath: /etc/pinfold, readOnly: true}
      volumes:
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - secret:
                  name: {{ include "pinfold.secret" (list $ "credentials") }}
                  items:
                    - {key: kubo.token, path: kubo.token}
              - secret:
                  name: {{ $own.joinSecret | default (include "pinfold.secret" (list $ "credentials")) }}
                  items:
                    - {key: join.token, path: join.token}
              - secret:
                  name: {{ include "pinfold.secret" (list $ "api-tls") }}
                  items:
                    - {key: ca.crt, path: ca.crt}
{{- if $swarm.serviceType }}
{{- range $pods }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ . }}
  labels: {{ $labels }}
  annotations: {{ toJson ($swarm.annotations | default dict) }}
spec:
  type: {{ $swarm.serviceType }}
  # Kubo limits the connections per source address.
  externalTrafficPolicy: Local
  # Other peers can fetch from the daemon while its agent has no server.
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ . }}}
  ports:
    - {name: swarm, port: 4001, targetPort: swarm}
    - {name: swarm-udp, port: 4001, targetPort: swarm-udp, protocol: UDP}
{{- end }}
{{- end }}
{{- end }}
{{- with keys $unknown }}
{{- fail (print "swarm.announce names no storage pod: " (sortAlpha . | join ", ")) }}
{{- end }}
{{- if $sets }}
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

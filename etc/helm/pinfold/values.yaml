# The manual is docs/operations/kubernetes.md.

# 1 for a single server, or 3 for a replicated cluster. This cannot be changed after the installation.
members: 1

# Pinfold configuration keys in nested or dotted form. They override the keys that the chart sets, such as "gc.watermark: 80".
config: {}

server:
  # Required: the image that you have built and pushed, with its tag.
  image: ""
  size: 20Gi
  # Empty selects the default class.
  storageClass: ""
  # "pinfold doctor" estimates the memory. To change the heap, set JAVA_TOOL_OPTIONS in env.
  resources:
    requests: {cpu: 500m, memory: 1536Mi}
    limits: {memory: 3Gi}
  env: []
  # Names of Secrets whose keys become files in /etc/pinfold, for configuration keys that name a file.
  extraSecrets: []
  serviceAccountName: ""
  # The type of the Service of the APIs.
  serviceType: ClusterIP
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  # Leave a pod unscheduled rather than spread the pods unevenly over the zones.
  requireZones: false

# Each storage pod runs Kubo and its agent.
storage:
  replicas: 2
  size: 100Gi
  storageClass: ""
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  # Leave a pod unscheduled rather than spread the pods unevenly over the zones.
  requireZones: false
  # Further sets of pods, by name, each with any of the values above. A group's joinSecret names a Secret whose "join.token" grants
  # the tags of its peers.
  groups: {}

# Access to the daemons from the public IPFS network.
swarm:
  # LoadBalancer or NodePort creates a Service for each storage pod.
  serviceType: ""
  annotations: {}
  # The public multiaddresses of each pod, by its name.
  announce: {}

agent:
  # Required unless storage.replicas is 0.
  image: ""
  # Further options of "pinfold agent".
  args: []
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 768Mi}

kubo:
  image: ipfs/kubo:v0.43.1
  # Keys and values for "ipfs config", which are applied at every start.
  config: {}
  resources:
    requests: {cpu: 500m, memory: 1Gi}

gateway:
  enabled: true
  # ClusterIP serves plain HTTP to an Ingress. Other types need gateway.tls.* or gateway.plaintext in "config".
  serviceType: ClusterIP

# The MongoDB protocol.
documents:
  enabled: false

backup:
  # s3://BUCKET/PREFIX, or /backup together with existingClaim. Empty disables backups.
  to: ""
  # Required for backups: a Secret with the encryption key in "backup.key".
  existingSecret: ""
  # A PersistentVolumeClaim to mount at /backup. Three members need the access mode ReadWriteMany.
  existingClaim: ""
  # Also back up the pinned content.
  content: false

# The chart generates each of these Secrets unless you name an existing one.
existingSecrets:
  # Keys: admin.token, join.token, kubo.token, users.yaml and cluster.credentials.
  credentials: ""
  # Keys of both: tls.crt, tls.key and ca.crt. The two must have different CAs.
  api-tls: ""
  member-tls: ""

# Further DNS names for the generated certificate of the APIs.
hostNames: []
clusterDomain: cluster.local
imagePullSecrets: []

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

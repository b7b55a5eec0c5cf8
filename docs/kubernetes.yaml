# The key-value server with one log. See one-log/kubernetes.md. Needs Kubernetes 1.28 or newer, and IPv4.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  serviceName: kv
  replicas: 3
  ordinals: {start: 1} # the pod kv-1 is the node n1
  podManagementPolicy: Parallel # the first start needs all voters at once
  # A rolling update ignores the disruption budget, and deletes a pod while another is down. Evict the pods instead.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: paxos-kv}
  template:
    metadata:
      labels: {app: paxos-kv}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: # one machine for each pod, but maybe in one zone
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: paxos-kv}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # otherwise each start opens all files to the group
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: server
          image: paxos-kv:1 # your image. With "latest" or no tag, every restart of a container could be an update
          command: [java, -Xmx1g, "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError",
            "-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6", "-XX:+UseTransparentHugePages",
            "-XX:SharedArchiveFile=/opt/paxos-kv/classes.jsa", -jar, /opt/paxos-kv/paxos-kv.jar]
          args: [server]
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            # The first start waits for a file that you create by hand. No init container or hook may create it.
            - {name: PAXOS_KV_AUTO_JOIN, value: "true"}
            # A restore needs a new name for the cluster:
            # - {name: PAXOS_KV_CLUSTER_NAME, value: shop-b}
            - {name: PAXOS_KV_ID, value: "n$(POD_INDEX)"}
            - {name: PAXOS_KV_CLUSTER, value: "n1=kv-1.kv:7101,n2=kv-2.kv:7101,n3=kv-3.kv:7101"}
            - {name: PAXOS_KV_CLUSTER_SECRET_FILE, value: /secrets/cluster.secret}
            - {name: PAXOS_KV_LISTEN, value: "0.0.0.0:7101"}
            # A new pod announces its address, so that its peers need not wait for DNS.
            - {name: PAXOS_KV_ADVERTISE, value: "$(POD_IP):7101"}
            - {name: PAXOS_KV_HOST, value: 0.0.0.0}
            - {name: PAXOS_KV_PORT, value: "7001"}
            - {name: PAXOS_KV_ADMIN_HOST, value: 0.0.0.0}
            - {name: PAXOS_KV_ADMIN_PORT, value: "8001"}
            - {name: PAXOS_KV_ADMIN_SECRET_FILE, value: /secrets/admin.secret}
            - {name: PAXOS_KV_DATA, value: /data/node}
            - {name: PAXOS_KV_STORE, value: memory}
            - {name: PAXOS_KV_STORE_BYTES_MAX, value: "335544320"}
            - {name: PAXOS_KV_USERS, value: /secrets/users.txt}
          ports:
            - {name: members, containerPort: 7101}
            - {name: redis, containerPort: 7001}
            - {name: admin, containerPort: 8001}
          startupProbe:
            httpGet: {path: /live, port: admin}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe: # a node whose state machine or disk hangs is still live; see alerts.yml
            httpGet: {path: /live, port: admin}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /admitted, port: admin} # the budget must count no node without its vote or state
            periodSeconds: 2
          resources:
            requests: {cpu: "1", memory: 1792Mi}
            limits: {memory: 1792Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: secrets, mountPath: /secrets, readOnly: true} # without subPath, so that a change arrives
      volumes:
        - name: tmp # for the epoll library and jcmd. At a size limit, the kubelet would evict despite the budget
          emptyDir: {}
        - name: secrets
          secret: {secretName: paxos-kv-users, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
# For members. They must find each other before they are ready.
apiVersion: v1
kind: Service
metadata: {name: kv}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: paxos-kv}
  ports:
    - {name: members, port: 7101}
---
# For clients.
apiVersion: v1
kind: Service
metadata: {name: paxos-kv}
spec:
  selector: {app: paxos-kv}
  ports:
    - {name: redis, port: 7001}
---
# This limits evictions, as by "kubectl drain". It stops no deletion, scaling, preemption or eviction by a kubelet.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kv}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: paxos-kv}
---
# The cluster's secret protects the member port. This policy also keeps other pods away from it, if the network
# plugin enforces it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: kv}
spec:
  podSelector:
    matchLabels: {app: paxos-kv}
  ingress:
    - ports: [{port: 7001}, {port: 8001}]
    - ports: [{port: 7101}]
      from:
        - podSelector:
            matchLabels: {app: paxos-kv}

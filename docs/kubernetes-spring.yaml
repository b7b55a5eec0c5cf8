# A Spring Boot service with one log. See one-log/kubernetes.md. Needs Kubernetes 1.30 or newer, and IPv4.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shop}
spec:
  serviceName: shop-members
  replicas: 3
  ordinals: {start: 1} # the pod shop-1 is the node n1
  podManagementPolicy: Parallel # the first start needs all voters at once
  # A rolling update ignores the disruption budget, and deletes a pod while another is down. Evict the pods instead.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: # one machine for each pod, but maybe in one zone
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: shop}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # otherwise each start opens all files to the group
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: server
          image: shop:1 # your image. With "latest" or no tag, every restart of a container could be an update
          command: [java, -Xmx1g, "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError", "-XX:+UseTransparentHugePages",
            "-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6", # a faster first minute
            -jar, /opt/shop/shop.jar]
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            # The first start waits for a file that you create by hand. No init container or hook may create it.
            - {name: PAXOS_AUTO_JOIN, value: "true"}
            # A restore needs a new name for the cluster:
            # - {name: PAXOS_CLUSTER, value: shop-b}
            - {name: PAXOS_NODE, value: "n$(POD_INDEX)"}
            - name: PAXOS_PEERS
              value: "n1=shop-1.shop-members:7201,n2=shop-2.shop-members:7201,n3=shop-3.shop-members:7201"
            - {name: PAXOS_SECRET_FILE, value: /secrets/cluster.secret}
            - {name: PAXOS_BIND, value: "0.0.0.0:7201"}
            # A new pod announces its address, so that its peers need not wait for DNS.
            - {name: PAXOS_ADVERTISE, value: "$(POD_IP):7201"}
            - {name: PAXOS_DIRECTORY, value: /data/node}
            - {name: PAXOS_ADMIN_HOST, value: 0.0.0.0}
            - {name: PAXOS_ADMIN_PORT, value: "8001"}
            - name: PAXOS_ADMIN_SECRET
              valueFrom:
                secretKeyRef: {name: shop, key: admin.secret}
          ports:
            - {name: members, containerPort: 7201}
            - {name: http, containerPort: 8080}
            - {name: admin, containerPort: 8001}
          # The admin port answers while a large state is loaded, and needs neither Actuator nor a login.
          startupProbe:
            httpGet: {path: /live, port: admin}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe: # a node whose state machine or disk hangs is still live; see alerts.yml
            httpGet: {path: /live, port: admin}
            timeoutSeconds: 5
          readinessProbe: # the node has its vote and its state, and Spring accepts requests
            httpGet: {path: /admitted, port: admin}
            periodSeconds: 2
          lifecycle:
            preStop: # the proxies stop sending requests before the web server closes
              sleep: {seconds: 3}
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
        - name: tmp # for Tomcat and jcmd. At a size limit, the kubelet would evict despite the budget
          emptyDir: {}
        - name: secrets
          secret: {secretName: shop, defaultMode: 0440}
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
metadata: {name: shop-members}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: shop}
  ports:
    - {name: members, port: 7201}
---
# For clients.
apiVersion: v1
kind: Service
metadata: {name: shop}
spec:
  selector: {app: shop}
  ports:
    - {name: http, port: 8080}
---
# This limits evictions, as by "kubectl drain". It stops no deletion, scaling, preemption or eviction by a kubelet.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: shop}
---
# The cluster's secret protects the member port. This policy also keeps other pods away from it, if the network
# plugin enforces it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: shop}
spec:
  podSelector:
    matchLabels: {app: shop}
  ingress:
    - ports: [{port: 8080}, {port: 8001}]
    - ports: [{port: 7201}]
      from:
        - podSelector:
            matchLabels: {app: shop}

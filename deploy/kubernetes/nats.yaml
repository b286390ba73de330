# Three NATS servers, which keep the log and the vault together. One may be away at any time.
apiVersion: v1
kind: Service
metadata: {name: nats, labels: {app.kubernetes.io/name: pinfold}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # they become ready once they have found each other
  selector: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: nats}
  ports: [{name: client, port: 4222}, {name: cluster, port: 6222}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: nats, labels: {app.kubernetes.io/name: pinfold}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: nats}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: nats, labels: {app.kubernetes.io/name: pinfold}}
spec:
  replicas: 3
  serviceName: nats
  podManagementPolicy: Parallel # the first election needs all three
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: nats}}
  template:
    metadata: {labels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: nats}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: # two on one machine would be lost with it, and writes with them
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: nats}}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: nats
          image: pinfold-nats
          args: [-c, nats.conf]
          workingDir: /etc/nats
          env:
            - {name: GOMEMLIMIT, value: 460MiB}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          ports: [{name: client, containerPort: 4222}, {name: cluster, containerPort: 6222}]
          # NATS listens only after it has recovered its store. Allow 30 minutes for that.
          startupProbe: {tcpSocket: {port: client}, periodSeconds: 2, failureThreshold: 900}
          readinessProbe:
            exec: {command: [pinfold, status, --ready, nats, --admin, "127.0.0.1:8222"]}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe: {tcpSocket: {port: client}, failureThreshold: 6}
          resources: {requests: {cpu: 500m, memory: 512Mi}, limits: {memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: cluster, mountPath: /etc/nats, subPathExpr: certs/nats/$(POD).nats, readOnly: true}
            - {name: data, mountPath: /etc/nats/data} # store_dir in nats.conf
      volumes: [{name: cluster, persistentVolumeClaim: {claimName: cluster}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}

# Two tap services. Each keeps a view of its own, which is made anew from the log where it is lost.
apiVersion: v1
kind: Service
metadata: {name: tap, labels: {app.kubernetes.io/name: pinfold}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # gateways ask each one how it is
  selector: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: tap}
  ports: [{name: grpc, port: 7401}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: tap, labels: {app.kubernetes.io/name: pinfold}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: tap}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: tap, labels: {app.kubernetes.io/name: pinfold}}
spec:
  replicas: 2
  serviceName: tap
  podManagementPolicy: Parallel
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: tap}}
  template:
    metadata: {labels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: tap}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: tap}}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: tap
          image: pinfold
          args: [tap]
          envFrom: [{configMapRef: {name: pinfold}}]
          env: [{name: PINFOLD_LISTEN, value: "0.0.0.0:7401"}]
          ports: [{name: grpc, containerPort: 7401}, {name: metrics, containerPort: 9090}]
          # Not /readyz: a pod that waits for NATS, replays the log or reports a divergence must not be restarted.
          startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150}
          readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /livez, port: metrics}, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 250m, memory: 1Gi}, limits: {memory: 2Gi}} # including the page cache for its view
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: cluster, mountPath: /certs, subPath: certs/tap, readOnly: true}
            - {name: cluster, mountPath: /secrets/services.secret, subPath: secrets/services.secret, readOnly: true}
            - {name: data, mountPath: /data}
      volumes: [{name: cluster, persistentVolumeClaim: {claimName: cluster}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}

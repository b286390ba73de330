# Two steps services. Each keeps a view of its own, which is made anew from the log where it is lost.
apiVersion: v1
kind: Service
metadata: {name: steps, labels: {app.kubernetes.io/name: pinfold}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # gateways ask each one how it is
  selector: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: steps}
  ports: [{name: grpc, port: 7403}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: steps, labels: {app.kubernetes.io/name: pinfold}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: steps}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: steps, labels: {app.kubernetes.io/name: pinfold}}
spec:
  replicas: 2
  serviceName: steps
  podManagementPolicy: Parallel
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: steps}}
  template:
    metadata: {labels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: steps}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: steps}}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: steps
          image: pinfold
          args: [steps]
          envFrom: [{configMapRef: {name: pinfold}}]
          env: [{name: PINFOLD_LISTEN, value: "0.0.0.0:7403"}]
          ports: [{name: grpc, containerPort: 7403}, {name: metrics, containerPort: 9090}]
          # Not /readyz: a pod that waits for NATS, replays the log or reports a divergence must not be restarted.
          startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150}
          readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /livez, port: metrics}, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: cluster, mountPath: /certs, subPath: certs/steps, readOnly: true}
            - {name: cluster, mountPath: /secrets/services.secret, subPath: secrets/services.secret, readOnly: true}
            - {name: data, mountPath: /data}
      volumes: [{name: cluster, persistentVolumeClaim: {claimName: cluster}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}

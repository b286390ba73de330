# Two gateways. Both may try to create the log (--begin): one succeeds, and the other joins it (--join).
apiVersion: v1
kind: Service
metadata: {name: gateway, labels: {app.kubernetes.io/name: pinfold}}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # callers are limited by their address, so it has to come through
  selector: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: gateway}
  ports: [{name: grpc, port: 7400}, {name: https, port: 443, targetPort: https}]
---
apiVersion: v1
kind: Service
metadata: {name: gateways, labels: {app.kubernetes.io/name: pinfold}}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: gateway}
  ports: [{name: grpc, port: 7400}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: gateway, labels: {app.kubernetes.io/name: pinfold}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: gateway}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gateway, labels: {app.kubernetes.io/name: pinfold}}
spec:
  replicas: 2
  serviceName: gateways
  podManagementPolicy: Parallel # otherwise an unready gateway-0 keeps gateway-1 from starting
  selector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: gateway}}
  template:
    metadata: {labels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: gateway}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: pinfold, app.kubernetes.io/component: gateway}}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: gateway
          image: pinfold
          args: [gateway, --begin, --join]
          envFrom: [{configMapRef: {name: pinfold}}]
          env:
            - {name: GOMEMLIMIT, value: 1800MiB}
            - {name: PINFOLD_LISTEN, value: "0.0.0.0:7400"}
            - {name: PINFOLD_HTTP, value: "0.0.0.0:7480"}
            - {name: PINFOLD_PUBLIC_URL, value: "https://games.example.org"}
            - {name: PINFOLD_PUBLIC_CERT, value: /public/tls.crt}
            - {name: PINFOLD_PUBLIC_KEY, value: /public/tls.key}
            - {name: PINFOLD_VAULT_KEY, value: /certs/vault.nk}
            - {name: PINFOLD_REPLICAS, value: "3"}
            # Applies only to a new log. It is a variable because an older image would refuse the flag.
            - {name: PINFOLD_LOG_FORMAT, value: "3"}
            - {name: PINFOLD_TAP, value: "tap-0.tap:7401,tap-1.tap:7401"}
            - {name: PINFOLD_REWARDS, value: "rewards-0.rewards:7402,rewards-1.rewards:7402"}
            - {name: PINFOLD_STEPS, value: "steps-0.steps:7403,steps-1.steps:7403"}
          ports: [{name: grpc, containerPort: 7400}, {name: https, containerPort: 7480}, {name: metrics, containerPort: 9090}]
          # Not /readyz: a pod that waits for NATS, replays the log or reports a divergence must not be restarted.
          startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150}
          # Plain /readyz fails while NATS is down or full, which would also take the pages and reads offline.
          readinessProbe: {httpGet: {path: "/readyz?for=reads", port: metrics}, periodSeconds: 5, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /livez, port: metrics}, timeoutSeconds: 5, failureThreshold: 6}
          # The request covers half of 10,000 apps. If the other gateway fails, this one serves them all. See docs/performance.md.
          resources: {requests: {cpu: 750m, memory: 1536Mi}, limits: {memory: 2Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: cluster, mountPath: /certs, subPath: certs/gateway, readOnly: true}
            - {name: cluster, mountPath: /secrets, subPath: secrets} # it writes there once, at the end of the Games
            - {name: public, mountPath: /public, readOnly: true} # no subPath, which would hide renewals
            - {name: data, mountPath: /data}
      volumes:
        - {name: cluster, persistentVolumeClaim: {claimName: cluster}}
        # A kubernetes.io/tls Secret for the public host name. The default mode, 0644, is refused for a key.
        - {name: public, secret: {secretName: gateway-tls, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}

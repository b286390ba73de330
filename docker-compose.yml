# A cluster on one machine: three NATS servers and two replicas of each service. For Compose v2 and docker-compose 1.29.
# `docker compose up` builds the images from source, creates certificates and secrets, and starts it. `make cluster` does the same
# without an image registry. docs/operations/deploy.md explains both, and these variables:
#
#   CLUSTER   directory of certificates and secrets
#   OWNER     uid:gid that owns those files and runs the containers
#   BIND      address of this machine on which the gateways listen
#   GRPC_1, HTTP_1, GRPC_2, HTTP_2    their ports
#   BACKUPS   directory for backups; the default is a volume
#   HEALTH_INTERVAL    time between health checks
#   TAG       tag of the images
#   GO_IMAGE  image that compiles the programs
#   NATS      base of the NATS image: nats-server, our own build, or an official image
#   PINFOLD_GUEST_PINS, PINFOLD_PUBLIC_URL    passed on to the gateways
#   PINFOLD_SMTP*, PINFOLD_MAIL_*    the mail settings, passed on to the gateways and the cli service
#   PINFOLD_LOG_FORMAT    format of a new log; an existing log keeps its format

x-build-args: &build-args
  BINARIES: ${BINARIES:-source}
  GO_IMAGE: ${GO_IMAGE:-golang:1.26-alpine}
  NATS: ${NATS:-nats-server}
  OWNER: ${OWNER:-10001:10001}

x-container: &container
  user: ${OWNER:-10001:10001}
  pull_policy: never # the images are built here; one of the same name in a registry is not ours
  depends_on: {setup: {condition: service_completed_successfully}}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  cpus: 2
  mem_limit: 256m # for a trial; deploy/games.yml has the limits for 20,000 wearers
  pids_limit: 256
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}

x-healthcheck: &healthcheck
  interval: ${HEALTH_INTERVAL:-5s}
  timeout: 10s
  retries: 3
  start_period: 60s

x-nats: &nats
  <<: *container
  image: pinfold-nats:${TAG:-latest}
  command: ["-c", "nats.conf"]
  environment: {GOMEMLIMIT: 230MiB}
  stop_grace_period: 30s
  healthcheck:
    <<: *healthcheck
    test: ["CMD", "pinfold", "status", "--ready", "nats", "--admin", "127.0.0.1:8222"]

x-service: &service
  <<: *container
  image: pinfold:${TAG:-latest}

# What all services are told: each flag of pinfold is a variable too.
x-environment: &environment
  GOMEMLIMIT: 230MiB
  PINFOLD_NATS: nats://nats-1:4222,nats://nats-2:4222,nats://nats-3:4222
  PINFOLD_NATS_KEY: /certs/nats.nk
  PINFOLD_NATS_CA: /certs/ca.crt
  PINFOLD_TLS_CERT: /certs/tls.crt
  PINFOLD_TLS_KEY: /certs/tls.key
  PINFOLD_TLS_CA: /certs/ca.crt
  PINFOLD_SECRETS: /secrets
  PINFOLD_METRICS: 0.0.0.0:9090
  PINFOLD_STAY: "true"

# A variable without a value is passed on only if it is set.
x-mail: &mail
  PINFOLD_SMTP:
  PINFOLD_SMTP_USER:
  PINFOLD_SMTP_PASSWORD:
  PINFOLD_MAIL_FROM:
  PINFOLD_MAIL_REPLY_TO:
  PINFOLD_MAIL_RATE:

x-gateway: &gateway
  <<: *service
  environment:
    <<: [*environment, *mail]
    PINFOLD_SMTP_PASSWORD_FILE:
    PINFOLD_SMTP_CA:
    PINFOLD_SMTP_ALLOW_PRIVATE:
    PINFOLD_LISTEN: 0.0.0.0:7400
    PINFOLD_HTTP: 0.0.0.0:7480
    PINFOLD_VAULT_KEY: /certs/vault.nk
    PINFOLD_REPLICAS: "3"
    PINFOLD_LOG_FORMAT: ${PINFOLD_LOG_FORMAT:-3} # a variable, because an older image would refuse the flag
    PINFOLD_GUEST_PINS:
    PINFOLD_TRADING:
    PINFOLD_PUBLIC_URL:
    PINFOLD_TAP: tap-1:7401,tap-2:7401
    PINFOLD_REWARDS: rewards-1:7402,rewards-2:7402
    PINFOLD_STEPS: steps-1:7403,steps-2:7403
    PINFOLD_VENUE: 172.16.0.0/12,192.168.0.0/16 # whoever comes from this machine has an address of Docker's
  healthcheck: {<<: *healthcheck, test: ["CMD", "pinfold", "status", "--ready", "gateway"]}

x-tap: &tap
  <<: *service
  command: [tap]
  environment: {<<: *environment, PINFOLD_LISTEN: "0.0.0.0:7401"}
  healthcheck: {<<: *healthcheck, test: ["CMD", "pinfold", "status", "--ready", "tap"]}

x-rewards: &rewards
  <<: *service
  command: [rewards]
  environment: {<<: *environment, PINFOLD_LISTEN: "0.0.0.0:7402"}
  healthcheck: {<<: *healthcheck, test: ["CMD", "pinfold", "status", "--ready", "rewards"]}

x-steps: &steps
  <<: *service
  command: [steps]
  environment: {<<: *environment, PINFOLD_LISTEN: "0.0.0.0:7403"}
  healthcheck: {<<: *healthcheck, test: ["CMD", "pinfold", "status", "--ready", "steps"]}

x-job-nats: &job-nats "--nats=nats://nats-1:4222,nats://nats-2:4222,nats://nats-3:4222" # these commands ignore PINFOLD_NATS

# A job that copies the log.
x-job: &job
  <<: *service
  profiles: [cli]
  restart: "no"
  mem_limit: 2g

# No service depends on another's health: NATS servers elect a leader once all three are there, a gateway waits for them and makes
# the log, and the others wait for that.
services:
  # Creates whatever is missing in CLUSTER, and exits. It starts as root because Docker creates that directory as root.
  setup:
    <<: *service
    build: {context: ., target: pinfold, args: *build-args}
    entrypoint: [pinfold, compose-setup, /cluster, "--owner=${OWNER:-10001:10001}", "--host=localhost,${BIND:-127.0.0.1},gateway-1,gateway-2"]
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
    depends_on: {}
    restart: "no"
    network_mode: none
    volumes: ["${CLUSTER:-./pinfold-cluster}:/cluster"]

  nats-1:
    <<: *nats
    build: {context: ., target: nats, args: *build-args}
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/nats/nats-1:/etc/nats:ro", "nats-1:/etc/nats/data"]
  nats-2:
    <<: *nats
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/nats/nats-2:/etc/nats:ro", "nats-2:/etc/nats/data"]
  nats-3:
    <<: *nats
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/nats/nats-3:/etc/nats:ro", "nats-3:/etc/nats/data"]

  # Gateways write to the folder of secrets once, at the end of the Games.
  gateway-1:
    <<: *gateway
    command: [gateway, --begin]
    ports: ["${BIND:-127.0.0.1}:${GRPC_1:-7400}:7400", "${BIND:-127.0.0.1}:${HTTP_1:-7480}:7480"]
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/gateway:/certs:ro", "${CLUSTER:-./pinfold-cluster}/secrets:/secrets", "gateway-1:/data"]
  gateway-2:
    <<: *gateway
    command: [gateway, --join]
    ports: ["${BIND:-127.0.0.1}:${GRPC_2:-7404}:7400", "${BIND:-127.0.0.1}:${HTTP_2:-7484}:7480"]
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/gateway:/certs:ro", "${CLUSTER:-./pinfold-cluster}/secrets:/secrets", "gateway-2:/data"]

  tap-1:
    <<: *tap
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/tap:/certs:ro", "${CLUSTER:-./pinfold-cluster}/services:/secrets:ro", "tap-1:/data"]
  tap-2:
    <<: *tap
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/tap:/certs:ro", "${CLUSTER:-./pinfold-cluster}/services:/secrets:ro", "tap-2:/data"]
  rewards-1:
    <<: *rewards
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/rewards:/certs:ro", "${CLUSTER:-./pinfold-cluster}/services:/secrets:ro", "rewards-1:/data"]
  rewards-2:
    <<: *rewards
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/rewards:/certs:ro", "${CLUSTER:-./pinfold-cluster}/services:/secrets:ro", "rewards-2:/data"]
  steps-1:
    <<: *steps
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/steps:/certs:ro", "${CLUSTER:-./pinfold-cluster}/services:/secrets:ro", "steps-1:/data"]
  steps-2:
    <<: *steps
    volumes: ["${CLUSTER:-./pinfold-cluster}/certs/steps:/certs:ro", "${CLUSTER:-./pinfold-cluster}/services:/secrets:ro", "steps-2:/data"]

  # Once a day: new keys for cards, after which nobody can open what was erased; and for tickets and tokens.
  turn-cards:
    <<: *service
    command: [vault, turn, --every, 24h]
    environment: &keeper
      PINFOLD_NATS: nats://nats-1:4222,nats://nats-2:4222,nats://nats-3:4222
      PINFOLD_NATS_KEY: /auditor/nats.nk
      PINFOLD_NATS_CA: /auditor/ca.crt
      PINFOLD_VAULT_KEY: /keeper/vault.nk
      PINFOLD_SECRETS: /secrets
    volumes:
      - ${CLUSTER:-./pinfold-cluster}/certs/auditor:/auditor:ro
      - ${CLUSTER:-./pinfold-cluster}/certs/keeper:/keeper:ro
      - ${CLUSTER:-./pinfold-cluster}/secrets:/secrets
  turn-tokens:
    <<: *service
    command: [admin, secrets, /secrets, --turn, --every, 24h]
    network_mode: none
    volumes: ["${CLUSTER:-./pinfold-cluster}/secrets:/secrets"]

  # Runs an operator's command, such as `docker compose run --rm cli admin code`. Each run starts setup, which renews the token.
  cli:
    <<: *service
    profiles: [cli]
    restart: "no"
    environment:
      <<: *mail
      PINFOLD_GATEWAY: gateway-1:7400,gateway-2:7400
      PINFOLD_CA: /cluster/certs/ca.crt
      PINFOLD_TOKEN: /cluster/cli.token
      PINFOLD_KEY: /cluster/operator.key
      PINFOLD_PUBLIC_URL:
    volumes: ["${CLUSTER:-./pinfold-cluster}:/cluster"]

  # `docker compose run --rm backup`
  backup:
    <<: *job
    entrypoint: [pinfold, backup, *job-nats, --out=/backups/pinfold, --withdrawals=/gateway-1/withdrawals, --withdrawals=/gateway-2/withdrawals]
    environment: *keeper
    volumes:
      - ${CLUSTER:-./pinfold-cluster}/certs/auditor:/auditor:ro
      - ${CLUSTER:-./pinfold-cluster}/certs/keeper:/keeper:ro
      - ${CLUSTER:-./pinfold-cluster}/secrets:/secrets
      - gateway-1:/gateway-1:ro
      - gateway-2:/gateway-2:ro
      - ${BACKUPS:-backups}:/backups
      - /data
  # `deploy/cluster restore` runs this job and the steps around it.
  restore:
    <<: *job
    entrypoint: [pinfold, restore, /backups/pinfold, *job-nats, --scratch=/data, --views=/data/views, --replicas=3, "--log-format=${PINFOLD_LOG_FORMAT:-3}"]
    environment: {<<: *keeper, PINFOLD_NATS_KEY: /restore/nats.nk, PINFOLD_NATS_CA: /restore/ca.crt, PINFOLD_VAULT_KEY: /restore/vault.nk}
    volumes:
      - ${CLUSTER:-./pinfold-cluster}/certs/restore:/restore:ro
      - ${CLUSTER:-./pinfold-cluster}/secrets:/secrets
      - gateway-1:/gateway-1:ro
      - gateway-2:/gateway-2:ro
      - ${BACKUPS:-backups}:/backups
      - /data

  # docker-compose --profile monitoring up -d
  prometheus:
    image: ${PROMETHEUS:-prom/prometheus:v3.5.0}
    profiles: [monitoring]
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./deploy/prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]
  grafana:
    image: ${GRAFANA:-grafana/grafana:12.1.1}
    profiles: [monitoring]
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/etc/grafana/dashboards:ro
      - grafana:/var/lib/grafana

volumes:
  nats-1:
  nats-2:
  nats-3:
  gateway-1:
  gateway-2:
  tap-1:
  tap-2:
  rewards-1:
  rewards-2:
  steps-1:
  steps-2:
  backups:
  prometheus:
  grafana:

# Memory limits for 20,000 wearers, as in the Kubernetes manifests. `make games` runs with them.
# To use them, set COMPOSE_FILE=docker-compose.yml:deploy/games.yml.
x-small: &small {mem_limit: 512m, environment: {GOMEMLIMIT: 460MiB}}
x-tap: &tap {mem_limit: 2g, environment: {GOMEMLIMIT: 460MiB}} # the rest caches its view
x-gateway: &gateway {mem_limit: 2g, environment: {GOMEMLIMIT: 1800MiB}}

services:
  nats-1: *small
  nats-2: *small
  nats-3: *small
  gateway-1: *gateway
  gateway-2: *gateway
  tap-1: *tap
  tap-2: *tap
  rewards-1: *small
  rewards-2: *small
  steps-1: *small
  steps-2: *small

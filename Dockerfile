# The images pinfold and pinfold-nats, both from scratch.

# Where the programs come from: `source` compiles them in GO_IMAGE, and `prebuilt` copies the output of `make binaries`.
ARG BINARIES=source
ARG GO_IMAGE=golang:1.26-alpine
# The base of the NATS image: our build of the module in go.mod, or an official image such as nats:2.15.2-alpine.
ARG NATS=nats-server

# Docker's legacy builder runs unused stages too. ONBUILD defers the steps, so that only the selected ones run.
FROM ${GO_IMAGE} AS source
ONBUILD WORKDIR /src
ONBUILD COPY go.mod go.sum ./
ONBUILD RUN go mod download
ONBUILD COPY . .
ONBUILD RUN tools/image-files

FROM scratch AS prebuilt
ONBUILD COPY build/image /src/build/image

FROM ${BINARIES} AS binaries

FROM scratch AS nats-server
COPY --from=binaries /src/build/image/nats-server /usr/local/bin/

# This image includes pinfold for its health check. The nats.conf from `pinfold certs` stores data in /etc/nats/data.
FROM ${NATS} AS nats
ARG OWNER=10001:10001
COPY --from=binaries /src/build/image/pinfold /usr/local/bin/
COPY --from=binaries /src/build/image/LICENSES /usr/share/doc/pinfold/
COPY --from=binaries --chown=${OWNER} /src/build/image/data /etc/nats/data
USER ${OWNER}
WORKDIR /etc/nats
ENTRYPOINT ["nats-server"]

FROM scratch AS pinfold
ARG OWNER=10001:10001
COPY --from=binaries /src/build/image/pinfold /usr/local/bin/
COPY --from=binaries /src/build/image/LICENSES /usr/share/doc/pinfold/
COPY --from=binaries --chown=${OWNER} /src/build/image/data /data
COPY --from=binaries --chown=${OWNER} /src/build/image/data /backups
USER ${OWNER}
ENV PINFOLD_DATA=/data
ENTRYPOINT ["pinfold"]

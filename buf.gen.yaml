version: v2
clean: false
plugins:
  - local: [go, tool, protoc-gen-go]
    out: proto
    opt:
      - paths=source_relative
      - default_api_level=API_OPAQUE
  - local: [go, tool, protoc-gen-go-grpc]
    out: proto
    opt: paths=source_relative
  # The API reference: docs/reference/api.md and docs/reference/api/.
  - local: [go, -C, tools, run, ./apidoc]
    out: docs/reference
    strategy: all
  # The types of the JSON messages, for the web pages: web/lib/messages.d.ts.
  - local: [go, -C, tools, run, ./webtypes]
    out: web/lib
    strategy: all

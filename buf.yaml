version: v2
modules:
  - path: proto
lint:
  use:
    - STANDARD
  except:
    # The gateway's reads answer with the very messages of the service that serves them: one message, one meaning.
    - RPC_REQUEST_RESPONSE_UNIQUE
    - RPC_REQUEST_STANDARD_NAME
    - RPC_RESPONSE_STANDARD_NAME
breaking:
  use:
    # FILE also rejects removed RPCs and renamed messages, which the wire-level rules allow.
    - FILE

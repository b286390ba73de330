# A short list, each for a class of mistakes that this code must not have. Please keep it alphabetical.
version: "2"
linters:
  default: none
  enable:
    - bodyclose
    - containedctx
    - errcheck
    - errorlint
    - forbidigo
    - gocheckcompilerdirectives
    - govet
    - ineffassign
    - misspell
    - nilerr
    - nolintlint
    - staticcheck
    - unconvert
    - unparam
    - unused
  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print.*$
          msg: results go to the writer that a command was given
        - pattern: ^time\.Sleep$
          msg: wait for the thing, not for a while
    govet:
      enable-all: true
      disable:
        - fieldalignment
        - nilness
        - shadow
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    generated: strict
    rules:
      # What is printed to a terminal or closed on the way out has nobody to tell about a failure.
      - linters: [errcheck]
        source: 'fmt\.Fp?rint|defer .*\.Close\(\)|defer os\.RemoveAll'
      # An example is a whole program, which nobody gives a writer.
      - linters: [forbidigo]
        path: ^examples/|example_test\.go$
      # Deprecated RPCs must keep working, so the client and the tests still call them.
      - linters: [staticcheck]
        text: 'SA1019: .*\.(ListTapRequests|RegisterSoftwarePin) is deprecated'
formatters:
  enable:
    - gci
    - gofumpt
  settings:
    gci:
      sections: [standard, default, prefix(pinfold)]
    gofumpt:
      module-path: pinfold
  exclusions:
    generated: strict

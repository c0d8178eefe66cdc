version: "2"
run:
  build-tags: [cluster, simulation, verify]
linters:
  default: standard
  enable:
    - bodyclose
    - errorlint
    - gocritic
    - misspell
    - modernize
    - nolintlint
    - revive
    - sloglint
    - unconvert
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (net/http.ResponseWriter).Write
    modernize:
      disable: [stringsbuilder] # for a few short strings, += is plainer
    revive:
      rules:
        - name: exported
        - name: var-naming
        - name: unused-parameter
        - name: early-return
  exclusions:
    presets: [std-error-handling]
    rules:
      - path: dashboards/generate/
        text: Prefer using dashboardv2 # which older releases of Grafana cannot import
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
formatters:
  enable: [gofmt, goimports]

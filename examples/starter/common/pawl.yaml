# `pawl dev pawl.yaml` deploys these definitions, and again whenever you save one.
namespaces:
  default:
    definitions: [workflows]

# `pawl dev` runs these commands, and restarts them whenever you save this file.
dev:
  workers:
    app: "@WORKER@"

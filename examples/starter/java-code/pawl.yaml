# The worker deploys its workflows. Add resources such as SQL or mail to the namespace.
namespaces:
  default: {}

# `pawl dev` runs these commands, and restarts them whenever you save this file.
dev:
  workers:
    app: "@WORKER@"

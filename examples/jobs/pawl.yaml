namespaces:
  default: {}

dev:
  workers:
    jobs: exec node --enable-source-maps dist/worker.js

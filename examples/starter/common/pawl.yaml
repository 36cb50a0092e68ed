# `pawl dev pawl.yaml` deploys these definitions, and again whenever you save one.
namespaces:
  default:
    definitions: [workflows]

# The worker deploys its workflows. Add resources such as SQL or mail to the namespace.
namespaces:
  default: {}

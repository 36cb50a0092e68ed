apiVersion: v2
name: pawl
description: A replicated workflow engine
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: '>=1.27.0-0'

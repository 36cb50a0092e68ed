# Adds the webhooks in ./hooks.yaml for the namespace shop, at http://localhost:4785.
#
#   docker compose -f compose.yaml -f packaging/compose/hooks.yaml up --wait
#
# docs/guides/webhooks.md describes the file.
x-pawl: &pawl
  image: localhost/pawl
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: 'no'

services:
  # Creates the credential at the first start.
  hooks-setup:
    <<: *pawl
    command:
      - sh
      - -ec
      - |
        test -e /var/lib/pawl/hooks.pawl || pawl auth create hooks -n shop \
            --can start,signal,callback --out /var/lib/pawl/hooks.pawl
    environment: { PAWL_CONNECTION: /etc/pawl/secrets/admin.pawl }
    volumes: ['secrets:/etc/pawl/secrets:ro', 'hooks-secrets:/var/lib/pawl']
    depends_on:
      gateway: { condition: service_healthy }

  hooks:
    <<: *pawl
    restart: unless-stopped
    stop_grace_period: 40s
    command: [pawl, hooks]
    environment:
      PAWL_CONNECTION: /etc/pawl/secrets/hooks.pawl
      PAWL_HOOKS_FILE: /etc/pawl/hooks.yaml
      PAWL_HOOKS_ALLOW_PLAIN_HTTP: 'true' # the port is published on loopback only
      PAWL_FILES: /mnt/pawl-files
      WEBHOOK_SECRET: ${WEBHOOK_SECRET:-}
    volumes:
      - ${HOOKS_FILE:-./hooks.yaml}:/etc/pawl/hooks.yaml:ro,z
      - hooks-secrets:/etc/pawl/secrets:ro
      - files:/mnt/pawl-files
    ports: ['127.0.0.1:${HOOKS_PORT:-4785}:4785']
    healthcheck:
      { test: [CMD, pawl, health, hooks, --live], interval: 2s, timeout: 5s, start_period: 2m }
    depends_on:
      hooks-setup: { condition: service_completed_successfully }

volumes:
  hooks-secrets:

# Adds a connector for the namespace shop, which serves the resources in ./resources.yaml.
#
#   docker compose -f compose.yaml -f packaging/compose/connector.yaml up --wait
#
# docs/reference/resources.md describes the resource file.
x-pawl: &pawl
  image: localhost/pawl
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: 'no'

services:
  # Creates the connector's credential at the first start. An existing volume may also have
  # connector.pawl, which can serve only mail.
  connector-setup:
    <<: *pawl
    command:
      - sh
      - -ec
      - |
        cd /var/lib/pawl
        test -e resources.pawl || pawl auth create connector-resources --kind worker -n shop \
            --can 'serve:api.*,serve:mail.*,serve:model.*,serve:pawl.file.*' --out resources.pawl
    environment: { PAWL_CONNECTION: /etc/pawl/secrets/admin.pawl }
    volumes: ['secrets:/etc/pawl/secrets:ro', 'connector-secrets:/var/lib/pawl']
    depends_on:
      gateway: { condition: service_healthy }

  connector:
    <<: *pawl
    restart: unless-stopped
    stop_grace_period: 40s
    command: [pawl, connect, pawl.file.rows, pawl.file.read, pawl.file.write]
    environment:
      PAWL_CONNECTION: /etc/pawl/secrets/resources.pawl
      PAWL_CONNECT_NAMESPACE: shop
      PAWL_CONNECT_RESOURCES: /etc/pawl/resources.yaml
      PAWL_FILES: /mnt/pawl-files
      API_TOKEN: ${API_TOKEN:-}
      SMTP_PASSWORD: ${SMTP_PASSWORD:-}
    volumes:
      - ${RESOURCES_FILE:-./resources.yaml}:/etc/pawl/resources.yaml:ro,z
      - connector-secrets:/etc/pawl/secrets:ro
      - files:/mnt/pawl-files
    depends_on:
      connector-setup: { condition: service_completed_successfully }

volumes:
  connector-secrets:

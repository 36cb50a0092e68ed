# Adds a worker for the namespace shop, which serves the databases in ./sql.yaml.
#
#   docker compose -f compose.yaml -f packaging/compose/sql.yaml up --wait
#
# docs/guides/sql.md describes the resource file.
x-pawl: &pawl
  image: localhost/pawl
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: 'no'

services:
  # Creates the credential at the first start.
  sql-setup:
    <<: *pawl
    command:
      - sh
      - -ec
      - |
        test -e /var/lib/pawl/sql.pawl || pawl auth create sql -n shop \
            --can 'serve:sql.*,start,signal' --out /var/lib/pawl/sql.pawl
    environment: { PAWL_CONNECTION: /etc/pawl/secrets/admin.pawl }
    volumes: ['secrets:/etc/pawl/secrets:ro', 'sql-secrets:/var/lib/pawl']
    depends_on:
      gateway: { condition: service_healthy }

  sql:
    <<: *pawl
    restart: unless-stopped
    stop_grace_period: 40s
    command: [pawl, sql, serve]
    environment:
      PAWL_CONNECTION: /etc/pawl/secrets/sql.pawl
      PAWL_SQL_RESOURCES: /etc/pawl/sql.yaml
      PAWL_FILES: /mnt/pawl-files
      DATABASE_URL: ${DATABASE_URL:-}
    volumes:
      - ${SQL_FILE:-./sql.yaml}:/etc/pawl/sql.yaml:ro,z
      - sql-secrets:/etc/pawl/secrets:ro
      - files:/mnt/pawl-files
    healthcheck:
      { test: [CMD, pawl, health, sql, --live], interval: 2s, timeout: 5s, start_period: 2m }
    depends_on:
      sql-setup: { condition: service_completed_successfully }

volumes:
  sql-secrets:

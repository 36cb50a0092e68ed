# Three nodes, a gateway with the console, the statistics reader and Prometheus, on one machine.
#
#   docker compose up --wait                     # the console is at http://localhost:4780
#   docker compose exec n1 pawl auth token       # the token to log in with
#   docker compose --profile shop up --wait      # also the example shop, at http://localhost:8080
#
# docs/reference/containers.md describes it.
name: pawl

x-hardened: &hardened
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: unless-stopped

x-pawl: &pawl
  <<: *hardened
  image: localhost/pawl
  pull_policy: never
  stop_grace_period: 30s
  depends_on:
    secrets: { condition: service_completed_successfully }

x-healthcheck: &healthcheck
  interval: 2s
  timeout: 5s
  retries: 5
  start_period: 2m

x-node: &node
  <<: *pawl
  command: [pawl, serve, /etc/pawl/pawl.yaml]
  stop_grace_period: 2m
  healthcheck: { <<: *healthcheck, test: [CMD, pawl, health, 'http://127.0.0.1:4779/readyz/node'] }

x-settings: &settings '${PAWL_FILE:-./packaging/compose/pawl.yaml}:/etc/pawl/pawl.yaml:ro,z'
x-files: &files 'files:/mnt/pawl-files'
x-backups: &backups 'backups:/var/backups/pawl'
x-archive: &archive 'archive:/mnt/pawl-archive'

x-node-environment: &node-environment
  PAWL_CONNECTION: /etc/pawl/secrets/admin.pawl # for docker compose exec
  PAWL_FILES: /mnt/pawl-files # likewise
  PAWL_SERVE_SECRET: /etc/pawl/secrets/pawl.secret
  API_TOKEN: ${API_TOKEN:-}
  DATABASE_URL: ${DATABASE_URL:-}
  SMTP_PASSWORD: ${SMTP_PASSWORD:-}
  WEBHOOK_SECRET: ${WEBHOOK_SECRET:-}

x-shop: &shop
  <<: *hardened
  profiles: [shop]
  image: localhost/pawl-shop
  pull_policy: never
  entrypoint: [sh, -ec, 'PAWL_TOKEN=$$(cat /secrets/token) exec "$$@"', sh]
  environment: { PAWL_URL: 'http://gateway:4780', PAWL_NAMESPACE: shop }
  volumes: ['shop-secrets:/secrets:ro']
  depends_on:
    gateway: { condition: service_healthy }
    shop-setup: { condition: service_completed_successfully }

services:
  # Generates the keys and credentials at the first start. The gateway gets no credential.
  secrets:
    <<: *hardened
    image: localhost/pawl
    build: { context: ., dockerfile: Containerfile }
    pull_policy: build
    restart: 'no'
    command:
      - sh
      - -ec
      - |
        cd /etc/pawl/secrets
        pawl cluster prepare n1=n1:4770 n2=n2:4770 n3=n3:4770 --out . \
            --credential 'stats=*/read' \
            --credential 'shop=shop/start,shop/signal,shop/read,shop/serve:*'
        test -e pawl.secret ||
            pawl secret create ../pawl.yaml --formation formation.json --secret pawl.secret
        cp --update gateway.pawl cookie.key stats.key /var/lib/pawl
    volumes: ['secrets:/etc/pawl/secrets', 'gateway-secrets:/var/lib/pawl', *settings]

  n1:
    <<: *node
    environment: { <<: *node-environment, PAWL_SERVE_NAME: n1 }
    volumes:
      ['n1:/var/lib/pawl', 'secrets:/etc/pawl/secrets:ro', *settings, *files, *backups, *archive]
    ports: ['127.0.0.1:${WEBHOOKS_PORT:-4795}:4785']

  n2:
    <<: *node
    environment: { <<: *node-environment, PAWL_SERVE_NAME: n2 }
    volumes:
      ['n2:/var/lib/pawl', 'secrets:/etc/pawl/secrets:ro', *settings, *files, *backups, *archive]

  n3:
    <<: *node
    environment: { <<: *node-environment, PAWL_SERVE_NAME: n3 }
    volumes:
      ['n3:/var/lib/pawl', 'secrets:/etc/pawl/secrets:ro', *settings, *files, *backups, *archive]

  # In place of a balancer: one address that outlasts any node.
  gateway:
    <<: *pawl
    command: [pawl, gateway]
    environment:
      PAWL_CONNECTION: /etc/pawl/secrets/gateway.pawl
      PAWL_GATEWAY_ALLOW_PLAIN_HTTP: 'true' # the port is published on loopback only
      PAWL_GATEWAY_HOSTS: gateway
      PAWL_GATEWAY_COOKIE_KEY: /etc/pawl/secrets/cookie.key
      PAWL_GATEWAY_STATS: stats:4781
      PAWL_GATEWAY_STATS_KEY: /etc/pawl/secrets/stats.key
      PAWL_GATEWAY_ACCESS_LOG: errors
      PAWL_FILES: /mnt/pawl-files
    volumes: ['gateway-secrets:/etc/pawl/secrets:ro', *files]
    ports: ['127.0.0.1:${CONSOLE_PORT:-4780}:4780']
    healthcheck: { <<: *healthcheck, test: [CMD, pawl, health, gateway] }

  stats:
    <<: *pawl
    command: [pawl, stats]
    environment:
      PAWL_CONNECTION: /etc/pawl/secrets/stats.pawl
      PAWL_STATS_KEY: /etc/pawl/secrets/stats.key
    volumes: ['stats:/var/lib/pawl', 'secrets:/etc/pawl/secrets:ro']
    healthcheck: { <<: *healthcheck, test: [CMD, pawl, health, stats] }

  prometheus:
    <<: *hardened
    image: prom/prometheus:v3.5.0
    command: [--config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/prometheus]
    volumes:
      - ./packaging/compose/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro,z
      - ./packaging/prometheus/alerts.yaml:/etc/prometheus/alerts.yaml:ro,z
      - prometheus:/prometheus
    ports: ['127.0.0.1:${PROMETHEUS_PORT:-9090}:9090']

  # Deploys the definition, and gives the shop's services their token.
  shop-setup:
    <<: *pawl
    profiles: [shop]
    restart: 'no'
    command:
      - sh
      - -ec
      - |
        cd /etc/pawl/secrets
        pawl --connection admin.pawl def deploy /order.yaml
        pawl --connection shop.pawl auth token >/var/lib/pawl/token
    volumes:
      - ./examples/shop/order.yaml:/order.yaml:ro,z
      - secrets:/etc/pawl/secrets:ro
      - shop-secrets:/var/lib/pawl
    depends_on:
      gateway: { condition: service_healthy }

  shop-web:
    <<: *shop
    build: { context: ., dockerfile: examples/shop/Containerfile }
    pull_policy: build
    command: [python3, web.py, '0.0.0.0:8080']
    ports: ['127.0.0.1:${SHOP_PORT:-8080}:8080']
    healthcheck:
      <<: *healthcheck
      test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8080']

  shop-inventory:
    <<: *shop
    command: [python3, inventory.py]

  shop-payment:
    <<: *shop
    command: [node, payment/dist/payment.js]

  shop-shipping:
    <<: *shop
    command: [./shipping]

  shop-notification:
    <<: *shop
    command: [java, -XX:-UsePerfData, -jar, notification.jar]

volumes:
  secrets:
  gateway-secrets:
  shop-secrets:
  n1:
  n2:
  n3:
  files:
  backups:
  archive:
  stats:
  prometheus:

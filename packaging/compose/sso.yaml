# Adds single sign-on by the rules in ./sso.yaml, which can grant the permissions in SSO_CAN.
#
#   docker compose -f compose.yaml -f packaging/compose/sso.yaml up --wait
#
# docs/reference/sso.md describes the rules.
x-pawl: &pawl
  image: localhost/pawl
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: 'no'

services:
  # Generates the keys at the first start. The gateway does not get the identity key.
  sso-keys:
    <<: *pawl
    command:
      - sh
      - -ec
      - |
        cd /etc/pawl/secrets
        for key in sso.key identity.key; do
            test -s $$key || head -c 32 /dev/urandom | base64 >$$key
        done
        cp sso.key /var/lib/pawl
    volumes: ['sso-secrets:/etc/pawl/secrets', 'gateway-secrets:/var/lib/pawl']
    depends_on:
      secrets: { condition: service_completed_successfully }

  gateway:
    environment:
      PAWL_GATEWAY_SSO: sso:4784
      PAWL_GATEWAY_SSO_KEY: /etc/pawl/secrets/sso.key
    depends_on:
      sso-keys: { condition: service_completed_successfully }

  # Creates the credential at the first start.
  sso-setup:
    <<: *pawl
    command:
      - sh
      - -ec
      - |
        test -e /var/lib/pawl/sso.pawl || pawl auth create sso -n shop \
            --can 'issue:sso:*,${SSO_CAN:-work,request,start,read}' --groups '*' \
            --out /var/lib/pawl/sso.pawl
    environment: { PAWL_CONNECTION: /etc/pawl/secrets/admin.pawl }
    volumes: ['secrets:/etc/pawl/secrets:ro', 'sso-secrets:/var/lib/pawl']
    depends_on:
      gateway: { condition: service_healthy }

  sso:
    <<: *pawl
    restart: unless-stopped
    stop_grace_period: 40s
    command: [pawl, sso]
    environment:
      PAWL_CONNECTION: /etc/pawl/secrets/sso.pawl
      PAWL_SSO_RULES: /etc/pawl/sso.yaml
      PAWL_SSO_KEY: /etc/pawl/secrets/sso.key
      PAWL_SSO_IDENTITY_KEY: /etc/pawl/secrets/identity.key
      CLIENT_SECRET: ${CLIENT_SECRET:-}
    volumes:
      - ${SSO_FILE:-./sso.yaml}:/etc/pawl/sso.yaml:ro,z
      - sso-secrets:/etc/pawl/secrets:ro
    healthcheck:
      { test: [CMD, pawl, health, sso, --live], interval: 2s, timeout: 5s, start_period: 2m }
    depends_on:
      sso-setup: { condition: service_completed_successfully }

volumes:
  sso-secrets:

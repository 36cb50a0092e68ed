# Nothing listens on the ports that the files in this folder name.
issuers:
  - url: http://127.0.0.1:1
    audience: pawl
    name: 'sso:${ .sub }'
    rules: [{ if: '${ true }', can: [shop/work] }]

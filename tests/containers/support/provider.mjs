// An OpenID Connect provider. Usage: node provider.mjs ADDRESS FOLDER, with the site's files.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { createRequire } from 'node:module';

const require = createRequire(new URL('../../../console/', import.meta.url));
const { default: Provider } = await import(require.resolve('oidc-provider'));
const [address, folder] = process.argv.slice(2);
const read = (name) => readFileSync(`${folder}/${name}`, 'utf8');

const provider = new Provider('https://login.example', {
  clients: [
    {
      client_id: 'pawl',
      client_secret: read('client-secret'),
      redirect_uris: ['https://pawl.example/v1/sso/callback'],
    },
  ],
  claims: { openid: ['sub', 'groups'] },
  findAccount: (_, sub) => ({
    accountId: sub,
    claims: () => ({ sub, groups: ['finance', 'support'] }),
  }),
});
const tls = { cert: read('cert.pem'), key: read('key.pem') };
createServer(tls, provider.callback()).listen(443, address);

// provider.mjs PORT CERTIFICATE KEY AUTHORITY: an OpenID provider on the loopback interface that issues tokens to the client "billing".
// It reads one command a line, and answers each with a line that begins with "> ".
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import Provider from 'oidc-provider';

const port = Number(process.argv[2]);
const [cert, key, ca] = process.argv.slice(3).map((file) => readFileSync(file));
const issuer = `https://127.0.0.1:${port}`;

/** @type {import('node:crypto').JsonWebKey[]} The first one signs. */
let keys = [];
/** @type {import('node:http').RequestListener} */
let serve;
const server = https.createServer({ cert, key }, (request, response) => serve(request, response));

/** @param {import('node:crypto').JsonWebKey[]} published */
function use(published) {
  keys = published;
  serve = new Provider(issuer, {
    jwks: { keys },
    clients: [{ client_id: 'billing', client_secret: 'secret', grant_types: ['client_credentials'], response_types: [] }],
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => 'urn:nexusd',
        getResourceServerInfo: () => ({
          scope: '',
          audience: 'nexusd',
          accessTokenFormat: 'jwt',
          jwt: { sign: { alg: 'RS256', kid: keys[0].kid } },
        }),
      },
    },
  }).callback();
}

/** @type {Record<string, () => unknown>} */
const commands = {
  rotate() {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    use([{ ...privateKey.export({ format: 'jwk' }), kid: randomUUID() }, ...keys]);
  },
  retire: () => use(keys.slice(0, 1)),
  async start() {
    await once(server.listen(port, '127.0.0.1'), 'listening');
  },
  stop() {
    server.close();
    server.closeAllConnections();
  },
  async token() {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const request = https.request(`${issuer}/token`, { method: 'POST', auth: 'billing:secret', agent: false, ca, headers });
    const [response] = await once(request.end('grant_type=client_credentials'), 'response');
    const answer = await json(response);
    return answer.access_token ?? JSON.stringify(answer);
  },
};

commands.rotate();
for await (const line of createInterface({ input: process.stdin })) {
  console.log(`> ${(await commands[line]()) ?? 'done'}`);
}
process.exit(0);

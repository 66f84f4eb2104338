// Runs npm's oidc-provider on 127.0.0.1. Arguments: `<port> <key file>`. Tokens of the client `stranger` have another
// audience. The client `nodes` has no secret: it signs assertions with the private key that this script writes to the
// file. Each line of input makes the provider replace its signing key.
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'

const require = createRequire(`${process.env.CLIENTS}/`)
const { Provider } = await import(pathToFileURL(require.resolve('oidc-provider')))

const port = Number(process.argv[2])
const clients = ['orders', 'stranger'].map(id => ({
  client_id: id,
  client_secret: `${id}-secret`,
  grant_types: ['client_credentials'],
  redirect_uris: [],
  response_types: []
}))

const nodeKeys = generateKeyPairSync('rsa', { modulusLength: 2048 })
writeFileSync(process.argv[3], nodeKeys.privateKey.export({ type: 'pkcs8', format: 'pem' }))
clients.push({
  client_id: 'nodes',
  token_endpoint_auth_method: 'private_key_jwt',
  jwks: { keys: [nodeKeys.publicKey.export({ format: 'jwk' })] },
  grant_types: ['client_credentials'],
  redirect_uris: [],
  response_types: []
})

function provider() {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  return new Provider(`http://127.0.0.1:${port}`, {
    clients,
    jwks: { keys: [{ ...privateKey.export({ format: 'jwk' }), alg: 'RS256', use: 'sig' }] },
    features: {
      clientCredentials: { enabled: true },
      devInteractions: { enabled: false },
      resourceIndicators: {
        enabled: true,
        defaultResource: () => 'urn:example:service',
        getResourceServerInfo: (_context, _resource, client) => ({
          audience: client.clientId === 'stranger' ? 'billing' : 'kafka',
          scope: '',
          accessTokenFormat: 'jwt',
          accessTokenTTL: 3600
        })
      }
    }
  }).callback()
}

let current = provider()
createServer((request, response) => current(request, response)).listen(port, '127.0.0.1', () =>
  console.log('listening')
)
createInterface({ input: process.stdin }).on('line', () => {
  current = provider()
  console.log('new keys')
})

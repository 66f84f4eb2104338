// An in-memory stand-in for a node. Arguments: `<port> <folder of the pages>...`. It has 10,000 topics and names full
// of markup. It follows the console's API as far as the pages can see, and its state changes as a cluster's would.

import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { extname, join, normalize } from 'node:path'
import { cluster, Refusal } from './stub-cluster.mjs'

const [port, ...folders] = process.argv.slice(2)

const TYPES = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain'
}
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
  "connect-src 'self'; font-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

const state = cluster()

createServer(async (request, response) => {
  const address = new URL(request.url, `http://${request.headers.host}`)
  const path = address.pathname === '/' ? '/console/index.html' : address.pathname
  if (path.startsWith('/console/api/')) {
    const { status, body } = await answer(
      request,
      path.slice('/console/api/'.length),
      Object.fromEntries(address.searchParams)
    )
    response.writeHead(status, { 'Content-Type': 'application/json', 'Cache-Control': 'no-store' })
    response.end(written(body))
    return
  }
  const file = folders.map(folder => join(folder, normalize(path.replace(/^\/console\//, '/')))).find(existsSync)
  if (!file || !TYPES[extname(file)]) {
    response.writeHead(404).end()
    return
  }
  response.writeHead(200, {
    'Content-Type': `${TYPES[extname(file)]}; charset=utf-8`,
    'Content-Security-Policy': POLICY,
    'X-Content-Type-Options': 'nosniff',
    'Referrer-Policy': 'no-referrer'
  })
  response.end(readFileSync(file))
}).listen(Number(port), '127.0.0.1', () => console.log('listening'))

async function answer(request, path, parameters) {
  try {
    const body = request.method === 'POST' ? await posted(request) : undefined
    const act = state[request.method === 'POST' ? 'post' : 'get'][path]
    if (!act) throw new Refusal(404, 'BAD_REQUEST', `There is no ${path}.`)
    return { status: 200, body: await act(body ?? parameters) }
  } catch (e) {
    if (!(e instanceof Refusal)) console.error(e)
    return { status: e.status ?? 500, body: { error: e.error ?? 'UNKNOWN_SERVER_ERROR', message: e.message } }
  }
}

async function posted(request) {
  const { 'content-type': type, 'x-odradek-console': mark } = request.headers
  if (type !== 'application/json' || mark !== '1')
    throw new Refusal(403, 'BAD_REQUEST', 'Such a request comes from another site.')
  let text = ''
  for await (const piece of request) text += piece
  return JSON.parse(text)
}

/** Offsets past 2^53 are BigInts here. */
const written = body =>
  JSON.stringify(body, (_, value) => (typeof value === 'bigint' ? `big:${value}` : value)).replace(/"big:(\d+)"/g, '$1')

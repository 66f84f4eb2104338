// An in-memory stub of a node. Arguments: `<port> <web directory>...`. It has 10,000 topics and names that contain
// markup. It implements the parts of the console API that the pages use, and changes state as a cluster would.

import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { extname, join, normalize } from 'node:path'
import { ApiError, cluster } from './stub-cluster.mjs'

const [port, ...directories] = process.argv.slice(2)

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
  const url = new URL(request.url, `http://${request.headers.host}`)
  const path = url.pathname === '/' ? '/console/index.html' : url.pathname
  if (path.startsWith('/console/api/')) {
    const { status, body } = await handle(
      request,
      path.slice('/console/api/'.length),
      Object.fromEntries(url.searchParams)
    )
    response.writeHead(status, { 'Content-Type': 'application/json', 'Cache-Control': 'no-store' })
    response.end(toJson(body))
    return
  }
  const file = directories
    .map(directory => join(directory, normalize(path.replace(/^\/console\//, '/'))))
    .find(existsSync)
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

async function handle(request, path, parameters) {
  try {
    const body = request.method === 'POST' ? await readBody(request) : undefined
    const handler = state[request.method === 'POST' ? 'post' : 'get'][path]
    if (!handler) throw new ApiError(404, 'BAD_REQUEST', `Unknown operation: ${request.method} /console/api/${path}`)
    return { status: 200, body: await handler(body ?? parameters) }
  } catch (e) {
    if (!(e instanceof ApiError)) console.error(e)
    return { status: e.status ?? 500, body: { error: e.error ?? 'UNKNOWN_SERVER_ERROR', message: e.message } }
  }
}

async function readBody(request) {
  const { 'content-type': type, 'x-odradek-console': consoleHeader } = request.headers
  if (type !== 'application/json' || consoleHeader !== '1')
    throw new ApiError(
      403,
      'BAD_REQUEST',
      'POST requests require the headers Content-Type: application/json and X-Odradek-Console: 1'
    )
  let text = ''
  for await (const chunk of request) text += chunk
  return JSON.parse(text)
}

/** Serializes a response. Offsets above 2^53 are BigInts. */
const toJson = body =>
  JSON.stringify(body, (_, value) => (typeof value === 'bigint' ? `big:${value}` : value)).replace(/"big:(\d+)"/g, '$1')

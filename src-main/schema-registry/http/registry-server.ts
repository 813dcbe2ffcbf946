import { createServer } from 'node:http'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { errorCode, Refusal } from '../refusal.ts'
import { checkOrigin, hasBody, readBody, registryType, targetOf } from './request.ts'
import { MultiStatus } from './router.ts'
import type { Serving } from './serving.ts'
import { listenOnLoopback } from '../../base/listen-on-loopback.ts'

export interface RegistryServer {
  readonly port: number
  close(): Promise<void>
}

/** Listens on loopback only. `now` returns undefined while the cluster is not running. Rejects if the port is in use. */
export async function serveRegistry(requestedPort: number, now: () => Serving | undefined): Promise<RegistryServer> {
  const server = createServer({ maxHeaderSize: 32_768, requestTimeout: 60_000 })
  const port = await listenOnLoopback(server, requestedPort)
  server.on('request', (request, response) => {
    answerOf(request, port, now()).then(
      answer => send(request, response, answer === undefined ? 204 : answer instanceof MultiStatus ? 207 : 200, answer),
      (error: unknown) => sendError(request, response, error),
    )
  })
  return {
    port,
    async close() {
      server.closeAllConnections()
      await new Promise<void>(resolve => server.close(() => resolve()))
    },
  }
}

async function answerOf(request: IncomingMessage, port: number, now: Serving | undefined): Promise<unknown> {
  checkOrigin(request, port)
  if (now === undefined) throw new Refusal(503, 'The schema registry waits for its cluster to start.')
  const { pathname, query } = targetOf(request.url ?? '/')
  const method = request.method ?? 'GET'
  const { handler, path, context } = now.router.find(method, pathname)
  const given = hasBody(request) ? await readBody(request) : undefined
  if (given !== undefined && (typeof given !== 'object' || given === null || Array.isArray(given)))
    throw new Refusal(errorCode.badRequest, 'The request must be a JSON object.')
  const body = (given ?? {}) as Readonly<Record<string, unknown>>
  return await now.log.upToDate(() => handler({ method, path, query, body, context }))
}

/** Sends an answer as JSON. A string is already JSON. */
function send(request: IncomingMessage, response: ServerResponse, status: number, answer: unknown): void {
  const text = answer === undefined ? '' : typeof answer === 'string' ? answer : JSON.stringify(answer)
  const isPlain = /^application\/json\b/.test(request.headers.accept ?? '')
  response.writeHead(status, {
    'Content-Type': isPlain ? 'application/json' : registryType,
    'Content-Length': Buffer.byteLength(text),
  })
  response.end(request.method === 'HEAD' ? undefined : text)
}

function sendError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
  const refusal =
    error instanceof Refusal
      ? error
      : new Refusal(errorCode.storeFailed, `Error in the backend data store: ${(error as Error).message}`)
  // The rest of a body that is too large is not read.
  if (!request.complete) response.setHeader('Connection', 'close')
  send(request, response, refusal.status, { error_code: refusal.code, message: refusal.message })
}

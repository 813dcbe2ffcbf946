import { createServer } from 'node:http'
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { onTestFinished } from 'vitest'

export interface MockSchema {
  readonly id: number
  readonly schema: string
  readonly schemaType?: 'AVRO' | 'PROTOBUF' | 'JSON'
  /** With its context as a prefix, if it has one: `:.shop:orders-value`. */
  readonly subject?: string
  readonly version?: number
  readonly guid?: string
  readonly isDeleted?: boolean
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[]
}

export interface MockRegistry {
  readonly url: string
  /** The path and query of each request, in order. */
  readonly asked: string[]
  readonly requests: IncomingMessage[]
  /** Tests may add schemas while it runs. */
  readonly schemas: MockSchema[]
  close(): Promise<void>
}

const contextOf = (subject = ''): string => /^:(\.[^:]*):/.exec(subject)?.[1] ?? '.'
const bareOf = (subject = ''): string => subject.replace(/^:\.[^:]*:/, '')

/**
 * The part of Confluent's REST API that readers use, contexts included. `before` returns true for requests that it has answered
 * itself.
 */
export async function mockRegistry(
  schemas: readonly MockSchema[] = [],
  before: (request: IncomingMessage, response: ServerResponse) => boolean = () => false,
  tls?: ServerOptions,
): Promise<MockRegistry> {
  const all = [...schemas]
  const asked: string[] = []
  const requests: IncomingMessage[] = []
  const listener: RequestListener = (request, response) => {
    asked.push(request.url ?? '')
    requests.push(request)
    if (before(request, response)) return
    const found = answerOf(new URL(request.url ?? '', 'http://registry'), all)
    response.writeHead(found === undefined ? 404 : 200, { 'content-type': 'application/vnd.schemaregistry.v1+json' })
    response.end(JSON.stringify(found ?? { error_code: 40403, message: 'Schema not found' }))
  }
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener)
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const close = () =>
    new Promise<void>(resolve => {
      server.close(() => resolve())
      server.closeAllConnections()
    })
  onTestFinished(close)
  const { port } = server.address() as AddressInfo
  return {
    url: `${tls === undefined ? 'http://127.0.0.1' : 'https://localhost'}:${port}`,
    asked,
    requests,
    schemas: all,
    close,
  }
}

function answerOf({ pathname, searchParams }: URL, schemas: readonly MockSchema[]): unknown {
  const path = decodeURIComponent(pathname)
  if (path === '/subjects') return schemas.flatMap(it => it.subject ?? [])
  if (path === '/contexts') return [...new Set(['.', ...schemas.map(it => contextOf(it.subject))])]
  const guid = /^\/schemas\/guids\/(.+)$/.exec(path)?.[1]
  if (guid !== undefined) return schemas.find(it => it.guid === guid)
  const id = /^\/schemas\/ids\/(\d+)$/.exec(path)?.[1]
  if (id !== undefined)
    return byId(
      schemas.filter(it => it.id === Number(id)),
      searchParams.get('subject') ?? '',
    )
  const whole = /^\/schemas\/ids\/(\d+)\/versions$/.exec(path)?.[1]
  if (whole !== undefined)
    return schemas
      .filter(it => it.id === Number(whole) && it.subject !== undefined)
      .map(it => ({ subject: it.subject, version: it.version ?? 1 }))
  const [, subject, version] = /^\/subjects\/(.+)\/versions\/(\d+|latest)$/.exec(path) ?? []
  return schemas.findLast(
    it =>
      it.subject === subject &&
      (version === 'latest' || (it.version ?? 1) === Number(version)) &&
      (it.isDeleted !== true || searchParams.get('deleted') === 'true'),
  )
}

/** Looks in the subject's own context first, then in any that has the subject, then in the default one. */
function byId(schemas: readonly MockSchema[], subject: string): MockSchema | undefined {
  const context = contextOf(subject)
  const bare = bareOf(subject)
  const inContext = schemas.filter(it => contextOf(it.subject) === context)
  if (bare === '') return inContext[0]
  const exact = inContext.find(it => bareOf(it.subject) === bare)
  if (exact !== undefined || context !== '.') return exact
  return schemas.find(it => bareOf(it.subject) === bare) ?? inContext[0]
}

import type { IncomingMessage } from 'node:http'
import { isOwnHost } from '../../base/listen-on-loopback.ts'
import { bodyBytesMax } from '../limits.ts'
import { registryCodes, RegistryRefusal } from '../refusal.ts'

/** The content type of responses, unless the client only accepts `application/json`. */
export const registryType = 'application/vnd.schemaregistry.v1+json'

const jsonTypes = /^(application\/(vnd\.schemaregistry(\.v1)?\+json|json|octet-stream))?$/

/**
 * Refuses requests of other websites through the user's browser, also if the host name of the site resolves to this machine.
 * Programs other than browsers send no origin.
 */
export function checkOrigin({ headers }: IncomingMessage, port: number): void {
  const own = `127.0.0.1:${port}`
  const { origin, host } = headers
  const isBrowser = origin !== undefined || headers['sec-fetch-site'] !== undefined
  const isOwn = isOwnHost(host, own) && (origin === undefined || isOwnHost(origin.replace(/^http:\/\//, ''), own))
  if (isBrowser && !isOwn) throw new RegistryRefusal(403, 'Pages of other sites may not use this registry.')
}

/** Splits the path without a URL parser, which would treat a subject named `..` as the parent directory. */
export function targetOf(target: string): { readonly pathname: string; readonly query: URLSearchParams } {
  // Proxies send the full URL.
  const path = target.startsWith('/') ? target : target.replace(/^[a-z]+:\/\/[^/?]*/i, '')
  const end = path.indexOf('?')
  if (end < 0) return { pathname: path, query: noQuery }
  return { pathname: path.slice(0, end), query: new URLSearchParams(path.slice(end + 1)) }
}

const noQuery = new URLSearchParams()

export const hasBody = ({ headers }: IncomingMessage): boolean =>
  headers['transfer-encoding'] !== undefined || (headers['content-length'] ?? '0') !== '0'

/** Reads the body up to the size limit. Undefined if there is none. */
export async function readBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > bodyBytesMax)
      throw new RegistryRefusal(registryCodes.tooLarge, `The request has more than ${bodyBytesMax} bytes.`)
    chunks.push(chunk)
  }
  if (bytes === 0) return undefined
  const type = (request.headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? ''
  if (!jsonTypes.test(type))
    throw new RegistryRefusal(415, `HTTP 415 Unsupported Media Type: the Content-Type is ${type}, but should be ${registryType}`)
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8')) as unknown
  } catch (error) {
    throw new RegistryRefusal(registryCodes.badRequest, `The request is not JSON: ${(error as Error).message}`)
  }
}

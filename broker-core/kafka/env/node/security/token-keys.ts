import { readFile, stat } from 'node:fs/promises'
import type { KeySet, TokenKeys } from '../../token-keys.ts'
import { parseFileUrl } from '../disk/file-url.ts'
import { explainPlatformError } from '../network/network-error.ts'

const keySetBytesMax = 1024 * 1024

/** For SASL/OAUTHBEARER: loads an identity provider's public keys (a JWKS) from a file or over HTTP, and verifies JWTs with them. */
export const nodeTokenKeys: TokenKeys = {
  load: async (url, timeoutMs) =>
    parseKeySet(/^file:/i.test(url) ? await readKeySetFile(parseFileUrl(url)) : await downloadKeySet(url, timeoutMs)),
  async check(token, keys, expected) {
    // The JWT library is loaded on first use, because most brokers never see a token.
    const { checkedClaims } = await import('./token-claims.ts')
    return await checkedClaims(token, keys, expected)
  },
}

function parseKeySet(text: string): KeySet {
  let keys: unknown
  try {
    keys = (JSON.parse(text) as { readonly keys?: unknown }).keys
  } catch {
    throw new Error('the key set is not a JSON object')
  }
  if (!Array.isArray(keys)) throw new Error('the key set has no list of keys')
  return { keys: keys.filter(key => typeof key === 'object' && key !== null && !Array.isArray(key)) }
}

async function downloadKeySet(url: string, timeoutMs: number): Promise<string> {
  const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs), redirect: 'error' }).catch((error: Error) => {
    const cause = error.cause instanceof Error ? error.cause : error
    throw new Error(`${url} does not answer: ${explainPlatformError(cause) ?? cause.message}`)
  })
  if (response.ok) return await readLimitedBody(response, url)
  await response.body?.cancel()
  throw new Error(`${url} answered with status ${response.status}`)
}

async function readKeySetFile(path: string): Promise<string> {
  const { size } = await stat(path)
  if (size > keySetBytesMax) throw new Error(`${path} is larger than ${keySetBytesMax} bytes`)
  return await readFile(path, 'utf8')
}

async function readLimitedBody(response: Response, url: string): Promise<string> {
  const chunks: Uint8Array[] = []
  let sizeBytes = 0
  for await (const chunk of response.body ?? []) {
    chunks.push(chunk)
    sizeBytes += chunk.length
    if (sizeBytes > keySetBytesMax) throw new Error(`${url} sent more than ${keySetBytesMax} bytes`)
  }
  return Buffer.concat(chunks).toString('utf8')
}

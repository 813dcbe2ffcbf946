import { createHash, createHmac, type Hash, type Hmac } from 'node:crypto'
import { SignatureV4 } from '@smithy/signature-v4'
import type { AwsCredentials } from './credentials.ts'
import { loadAwsKeys, cacheUntilExpiry, resolveRegion, type AwsKeys } from './aws-keys.ts'

const payloadVersion = '2020_10_22'
const expiresInSeconds = 900

/** Creates the authentication payloads for Amazon MSK (AWS_MSK_IAM): the parts of a presigned URL to the broker, as JSON. */
export function createMskSigner(credentials: AwsCredentials): (host: string) => Promise<string> {
  const keys = cacheUntilExpiry(() => loadAwsKeys(credentials), Date.now)
  return async host => await signPayload(host, resolveRegion(host, credentials), await keys(), new Date())
}

export async function signPayload(host: string, region: string, keys: AwsKeys, signingDate: Date): Promise<string> {
  const signer = new SignatureV4({ service: 'kafka-cluster', region, credentials: keys, sha256: Sha256 })
  const request = {
    method: 'GET',
    protocol: 'https:',
    hostname: host,
    path: '/',
    query: { Action: 'kafka-cluster:Connect' },
    headers: { host },
  }
  const { query = {} } = await signer.presign(request, { signingDate, expiresIn: expiresInSeconds })
  const parts = Object.entries(query).map(([name, value]) => [name.toLowerCase(), value])
  return JSON.stringify({ version: payloadVersion, host, 'user-agent': 'brokerbench', ...Object.fromEntries(parts) })
}

interface AwsPost {
  readonly service: string
  readonly region: string
  /** Without a path. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** Returns the signed headers for a request to an AWS JSON API. */
export async function signPost(post: AwsPost, keys: AwsKeys, signingDate: Date): Promise<Readonly<Record<string, string>>> {
  const { service, region, headers, body } = post
  const { protocol, hostname, host } = new URL(post.url)
  const signer = new SignatureV4({ service, region, credentials: keys, sha256: Sha256, applyChecksum: false })
  const request = { method: 'POST', protocol, hostname, path: '/', headers: { ...headers, host }, body }
  return (await signer.sign(request, { signingDate })).headers
}

/** Adapts Node's hash functions to the interface of the signer. */
class Sha256 {
  readonly #hash: Hash | Hmac
  constructor(secret?: string | ArrayBuffer | ArrayBufferView) {
    this.#hash = secret === undefined ? createHash('sha256') : createHmac('sha256', bytesOf(secret))
  }
  update(data: string | ArrayBuffer | ArrayBufferView): void {
    this.#hash.update(bytesOf(data))
  }
  digest(): Promise<Uint8Array> {
    return Promise.resolve(this.#hash.digest())
  }
  reset(): void {}
}

function bytesOf(data: string | ArrayBuffer | ArrayBufferView): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data)
  return ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : new Uint8Array(data)
}

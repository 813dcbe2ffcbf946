import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { Api } from '../../broker-core/kafka/protocol/api.ts'
import { decodeRequest, decodeResponse } from '../../broker-core/kafka/protocol/frames.ts'
import { apisByKey } from '../../broker-core/kafka/protocol/registry.ts'
import { requestContent, responseContent } from '../helpers/data/frame-content.ts'

/** A recorded request and response without the size fields, in this version of the API that names the file. */
interface Sample {
  readonly version: number
  readonly request: string
  readonly response: string
}

const here = join(import.meta.dirname, '../fixtures/golden')

const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, 'hex'))
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex')

function samplesIn(folder: string): readonly (readonly [key: number, samples: readonly Sample[]])[] {
  // The recordings also have APIs that nobody here sends or answers.
  const files = readdirSync(folder).filter(name => name.endsWith('.jsonl') && apisByKey.has(Number(name.slice(0, 2))))
  return files.map(name => {
    const lines = readFileSync(join(folder, name), 'utf8').trim().split('\n')
    return [Number(name.slice(0, 2)), lines.map(line => JSON.parse(line) as Sample)]
  })
}

function requestAgain(hex: string): string {
  const decoded = decodeRequest(bytesOf(hex), apisByKey)
  if (decoded.kind !== 'request') return decoded.kind
  return hexOf(requestContent(decoded.api, decoded.header.apiVersion, decoded.header, decoded.body))
}

function responseAgain(api: Api, version: number, hex: string): string {
  const { correlationId, body } = decodeResponse(api, version, bytesOf(hex))
  return hexOf(responseContent(api, version, correlationId, body))
}

/** Every sample must decode, and encode again to the same bytes. */
function checkFolder(folder: string): void {
  for (const [key, samples] of samplesIn(folder)) {
    const api = apisByKey.get(key) as Api
    const versions = [...new Set(samples.map(it => it.version))].join(', ')
    it(`${key} ${api.name}, ${samples.length} samples of versions ${versions}`, () => {
      for (const sample of samples) {
        expect(requestAgain(sample.request)).toBe(sample.request)
        if (sample.response !== '') expect(responseAgain(api, sample.version, sample.response)).toBe(sample.response)
      }
    })
  }
}

describe('recorded frames of real clients and brokers', () => {
  checkFolder(here)
})

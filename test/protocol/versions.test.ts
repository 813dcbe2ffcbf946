import { describe, expect, it } from 'vitest'
import { WireFormatError } from '../../broker-core/kafka/base/bytes/wire-format-error.ts'
import { type Api, hasVersion, oldestRequestVersion } from '../../broker-core/kafka/protocol/api.ts'
import { decodeRequest, decodeResponse } from '../../broker-core/kafka/protocol/frames.ts'
import { allApis, apisByKey } from '../../broker-core/kafka/protocol/registry.ts'
import { requestContent, responseContent } from '../helpers/data/frame-content.ts'
import { emptyFrames, type FrameSample, recordedFrames } from '../helpers/data/frame-samples.ts'

const caller = { correlationId: 9, clientId: 'versions' }

function bodyOf({ api, version, side, frame }: FrameSample): unknown {
  if (side === 'response') return decodeResponse(api, version, frame).body
  const decoded = decodeRequest(frame, apisByKey)
  return decoded.kind === 'request' ? decoded.body : undefined
}

const encoded = (api: Api, version: number, side: FrameSample['side'], body: unknown): Uint8Array =>
  side === 'request' ? requestContent(api, version, caller, body) : responseContent(api, version, 9, body)

/** Undefined if the version cannot represent the value and refuses it. */
function attempt(encode: () => Uint8Array): Uint8Array | undefined {
  try {
    return encode()
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}

/** Checks that reading and writing again does not change what a version can represent of a body. */
function checkAllVersions(sample: FrameSample): number {
  const { api, side } = sample
  const body = bodyOf(sample)
  let carried = 0
  for (let version = api.versions[0]; version <= api.versions[1]; version++) {
    const once = attempt(() => encoded(api, version, side, body))
    if (once === undefined) continue
    carried++
    const again = bodyOf({ api, version, side, frame: once })
    expect(Buffer.compare(encoded(api, version, side, again), once), `${api.name} ${side} v${version}`).toBe(0)
  }
  return carried
}

describe('bodies in all versions', () => {
  it('every other version of an API represents a recorded body completely, or refuses it', () => {
    const samples = recordedFrames()
    const carried = samples.reduce((sum, sample) => sum + checkAllVersions(sample), 0)
    // Each is represented by its own version at least, and most by others.
    expect(carried).toBeGreaterThan(samples.length * 2)
  })

  it('every API can represent its defaults in all versions', () => {
    const versions = allApis.reduce((sum, api) => sum + api.versions[1] - api.versions[0] + 1, 0)
    const frames = emptyFrames()
    expect(frames).toHaveLength(versions * 2)
    for (const { api, version, side, frame } of frames) {
      const again = encoded(api, version, side, bodyOf({ api, version, side, frame }))
      const start = side === 'request' ? headerBytes(frame) : 0
      const startAgain = side === 'request' ? headerBytes(again) : 0
      const same = side === 'response' ? again.subarray(4) : again.subarray(startAgain)
      expect(
        Buffer.compare(same, side === 'response' ? frame.subarray(4) : frame.subarray(start)),
        `${api.name} v${version}`,
      ).toBe(0)
    }
  })

  it('versions outside the range are refused on both sides', () => {
    for (const api of allApis) {
      // Only the client uses a retired version. Brokers accept what `hasVersion` says.
      expect(hasVersion(api, api.versions[0] - 1)).toBe(false)
      for (const version of [oldestRequestVersion(api) - 1, api.versions[1] + 1]) {
        expect(hasVersion(api, version)).toBe(false)
        expect(() => requestContent(api, version, caller, api.request.zero)).toThrow(`no version ${version}`)
        expect(() => responseContent(api, version, 1, api.response.zero)).toThrow(`no version ${version}`)
      }
    }
  })
})

/** The size of the header: fixed fields, the client id, and an empty tagged section in flexible versions. */
function headerBytes(frame: Uint8Array): number {
  return 8 + 2 + ((frame[8] as number) << 8) + (frame[9] as number)
}

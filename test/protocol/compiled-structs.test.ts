import { assert, nat, property, tuple } from 'fast-check'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Reader } from '../../broker-core/kafka/base/bytes/reader.ts'
import { WireFormatError } from '../../broker-core/kafka/base/bytes/wire-format-error.ts'
import { Writer } from '../../broker-core/kafka/base/bytes/writer.ts'
import { readRequestHeader, readResponseHeader } from '../../broker-core/kafka/protocol/headers.ts'
import { int32, string } from '../../broker-core/kafka/protocol/schema/primitives.ts'
import { struct } from '../../broker-core/kafka/protocol/schema/struct.ts'
import type { Layout } from '../../broker-core/kafka/protocol/schema/wire.ts'
import { type FrameSample, recordedFrames } from '../helpers/data/frame-samples.ts'

const samples = recordedFrames().filter(it => it.frame.length < 2_000)

const layoutOf = ({ api, side }: FrameSample, version: number, isInterpreted: boolean): Layout<unknown> =>
  api[side].layout({ version, flexible: version >= api.flexibleSince, isInterpreted })

function bodyOf({ api, version, side, frame }: FrameSample): Uint8Array {
  const from = new Reader(frame)
  if (side === 'request') readRequestHeader(from, () => api)
  else readResponseHeader(from, api, version)
  return frame.slice(from.position)
}

/** The result, or the text of the refusal. */
function outcomeOf<T>(work: () => T): T | string {
  try {
    return work()
  } catch (error) {
    if (error instanceof WireFormatError) return error.message
    throw error
  }
}

function written(layout: Layout<unknown>, value: unknown): string {
  const to = new Writer()
  layout.write(to, value)
  return Buffer.from(to.finishBytes()).toString('hex')
}

describe('compiled structs', () => {
  it('read changed frames and write them in any version exactly as the interpreter does, refusals included', () => {
    const seen = { read: 0, refused: 0 }
    const check = (pick: number, [at, byte]: [number, number], versionPick: number): void => {
      const sample = samples[pick % samples.length] as FrameSample
      const body = bodyOf(sample)
      body[at % (body.length * 2 + 1)] = byte
      const read = (isInterpreted: boolean) =>
        outcomeOf(() => layoutOf(sample, sample.version, isInterpreted).read(new Reader(body)))
      const value = read(false)
      expect(value).toStrictEqual(read(true))
      seen[typeof value === 'string' ? 'refused' : 'read']++
      if (typeof value === 'string') return
      const [min, max] = sample.api.versions
      const write = (isInterpreted: boolean) =>
        outcomeOf(() => written(layoutOf(sample, min + (versionPick % (max - min + 1)), isInterpreted), value))
      expect(write(false)).toBe(write(true))
    }
    assert(property(nat(), tuple(nat(), nat(255)), nat(), check), { numRuns: 5_000, seed: 29 })
    expect(Math.min(seen.read, seen.refused) / (seen.read + seen.refused)).toBeGreaterThan(0.04)
  })

  it('are interpreted where the runtime forbids generated code', () => {
    onTestFinished(() => void vi.unstubAllGlobals())
    vi.stubGlobal('Function', function refuse() {
      throw new EvalError('Code generation from strings disallowed for this context')
    })
    const layout = struct({ id: int32, name: string }).layout({ version: 0, flexible: true })
    vi.unstubAllGlobals()
    expect(written(layout, { id: 7, name: 'a' })).toBe('00000007026100')
  })
})

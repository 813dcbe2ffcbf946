import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { javaDate } from '../../../src-main/cli/shell/java-compat.ts'
import { recordJson } from '../../../src-main/cli/kafka/records/record-json.ts'
import { remoteLogMetadataText } from '../../../src-main/cli/kafka/server/remote-log-metadata.ts'
import { compareReplicas } from '../../../src-main/cli/kafka/replicas/replica-verification.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'

it.each([Buffer.from('salt'), new TextEncoder().encode('salt')])('prints the bytes of an internal record in base64', salt => {
  expect(recordJson({ salt, members: [{ assignment: salt }] })).toBe('{"salt":"c2FsdA==","members":[{"assignment":"c2FsdA=="}]}')
})

describe('records of tiered storage', () => {
  /** Written and printed by the classes of Kafka 4.3.1. */
  const recorded = JSON.parse(readFileSync(join(projectFolder, 'test', 'fixtures', 'remote-log-metadata.json'), 'utf8')) as {
    readonly hex: string
    readonly text: string
  }[]

  it('are printed as Kafka prints them', () => {
    expect(recorded.map(it => remoteLogMetadataText(Buffer.from(it.hex, 'hex')))).toEqual(recorded.map(it => it.text))
  })

  it('are rejected when they are truncated', () => {
    const property = fc.property(fc.constantFrom(...recorded), fc.nat(), ({ hex }, cut) => {
      const bytes = Buffer.from(hex, 'hex')
      expect(() => remoteLogMetadataText(bytes.subarray(0, cut % bytes.length))).toThrow(
        expect.objectContaining({ name: 'WireFormatError' }),
      )
    })
    fc.assert(property, { seed: 405 })
  })
})

describe('comparing replicas', () => {
  function replica(brokerId: number, batches: readonly string[], highWatermark = 100) {
    const log = new ScriptedLog()
    for (const batch of batches) log.append(batch.split(''))
    return { brokerId, highWatermark, records: Buffer.concat(log.batches) }
  }

  it('goes as far as all replicas have committed batches', () => {
    const same = { differences: [], hasDiverged: false }
    expect(compareReplicas([replica(1, ['ab', 'c', 'd']), replica(2, ['ab', 'c'])], 0)).toEqual({ ...same, nextOffset: 3 })
    expect(compareReplicas([replica(1, ['ab', 'c']), replica(2, ['ab', 'x'], 2)], 0)).toEqual({ ...same, nextOffset: 2 })
    expect(compareReplicas([replica(1, ['ab', 'c'])], 0)).toEqual({ ...same, nextOffset: 3 })
  })

  it('reports different checksums and continues, but stops at different offsets', () => {
    expect(compareReplicas([replica(1, ['ab', 'c', 'de']), replica(3, ['ax', 'c', 'd'])], 0)).toEqual({
      nextOffset: 3,
      differences: [
        expect.stringMatching(/^ has unmatched checksum at offset 1; replica 1's checksum \d+; replica 3's checksum \d+$/),
        ": replica 1's offset 4 doesn't match replica 3's offset 3",
      ],
      hasDiverged: true,
    })
  })
})

it("formats local times with Java's date patterns", () => {
  const timeMs = new Date(2026, 0, 31, 20, 5, 9, 42).getTime()
  expect(javaDate('yyyy-MM-dd HH:mm:ss:SSS')(timeMs)).toBe('2026-01-31 20:05:09:042')
  expect(javaDate("d.M.yy'T'h 'o''clock'")(timeMs)).toBe("31.1.26T8 o'clock")
  expect(() => javaDate('dd MMM')).toThrow('MMM in the date format is not supported')
})

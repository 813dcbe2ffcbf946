import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { openRaftLog } from '../../../../broker-core/broker/metadata-log/raft-log.ts'
import type { RaftLog } from '../../../../broker-core/broker/consensus/ports.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { encodeControlValue } from '../../../../broker-core/kafka/protocol/persisted/raft/control-values.ts'
import { kraftVersionRecord } from '../../../../broker-core/kafka/protocol/persisted/raft/voters.ts'
import {
  batchBaseOffset,
  batchCrcIsValid,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { controlRecordKey, controlTypes } from '../../../../broker-core/kafka/records/control-records.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { projectFolder } from '../../../helpers/app/serve-process.ts'
import { seededFraction, SimulatedCrash, SimulatedDisk, type Survival } from '../../../helpers/simulation/sim-disk.ts'
import { readFromArchive } from '../../../helpers/system/archives.ts'

const env = nodeEnv({ logger: { write() {} } })
const segment = '00000000000000000000.log'

/** The metadata log of a broker, as release 0.1.0 left it: the control records of its first leader differ in time by some milliseconds. */
function released(broker: string): Uint8Array {
  const packed = join(projectFolder, 'test', 'fixtures', 'log-directories', 'release-0.1.0.tar.gz')
  return new Uint8Array(readFromArchive(packed, `${broker}/__cluster_metadata-0/${segment}`))
}

function diskWith(files: Readonly<Record<string, Uint8Array>>, seed = 1): SimulatedDisk {
  const disk = new SimulatedDisk(seededFraction(seed))
  disk.makeDirectory('metadata')
  for (const [name, bytes] of Object.entries(files)) {
    const file = disk.open(`metadata/${name}`, 'create')
    file.writeAt([bytes], 0)
    file.sync()
    file.close()
  }
  disk.syncDirectory('metadata')
  return disk
}

/** One control batch and one of data; repaired, the first takes fewer bytes. */
function withDistantTimes(): Uint8Array {
  const key = controlRecordKey(controlTypes.kraftVersion)
  const value = encodeControlValue(kraftVersionRecord, { version: 0, kRaftVersion: 1 })
  const control = [0, 20, 4_000].map(laterMs => ({ timestampMs: 1_700_000_000_000 + laterMs, key, value }))
  const data = [{ timestampMs: 1_700_000_009_000, key: null, value: new Uint8Array([1, 2, 3]) }]
  const batches = [
    encodeBatch({ records: control, control: true, baseOffset: 0, leaderEpoch: 1 }, env),
    encodeBatch({ records: data, baseOffset: 3, leaderEpoch: 1 }, env),
  ]
  return Uint8Array.from(batches.flatMap(batch => [...batch]))
}

const openOn = (disk: SimulatedDisk, clock = env.clock): RaftLog =>
  openRaftLog({ directory: 'metadata', disk, clock, codecs: env, logger: env.logger })

/** The bytes of the segment after a start and a stop. */
function afterStart(disk: SimulatedDisk): Uint8Array {
  openOn(disk).close()
  return disk.bytesOf(`metadata/${segment}`).slice()
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

/** Distances in time from the first record of each batch, of which Apache Kafka takes only 0. */
const distances = (bytes: Uint8Array): number[] =>
  [...batchesIn(bytes)].flatMap(batch => {
    const times = [...recordsOf(batch, env.compression)].map(record => record.timestampMs)
    return times.map(time => time - (times[0] ?? 0))
  })

/** All that a batch says but its times. */
const contents = (bytes: Uint8Array) =>
  [...batchesIn(bytes)].map(batch => ({
    place: [batchBaseOffset(batch, 0), batchLastOffset(batch, 0), batchLeaderEpoch(batch, 0)],
    records: [...recordsOf(batch, env.compression)].map(({ offset, key, value }) => ({ offset, key, value })),
  }))

describe('one time for all records of a batch in the metadata log', () => {
  it('is what a leader writes, however long creating the records takes', () => {
    let nowMs = 1_700_000_000_000
    const disk = diskWith({})
    const log = openOn(disk, { ...env.clock, nowMs: () => (nowMs += 20) })
    const level = { kind: 'kraft-version', level: 1 } as const
    log.appendControl([{ kind: 'leader-change', leaderId: 1, voters: [], granting: [] }, level, level], 1)
    log.close()
    expect(distances(disk.bytesOf(`metadata/${segment}`))).toEqual([0, 0, 0])
  })

  it('is given to a log of release 0.1.0 at the next start, the same on every node, without other changes', () => {
    const before = released('three/broker-1')
    expect(Math.max(...distances(before))).toBeGreaterThan(0)
    const [first, ...others] = [1, 2, 3].map(id => afterStart(diskWith({ [segment]: released(`three/broker-${id}`) })))
    const after = first ?? new Uint8Array()
    expect(new Set(distances(after))).toEqual(new Set([0]))
    expect([...batchesIn(after)].every(batch => batchCrcIsValid(batch, 0, env.crc32c))).toBe(true)
    expect(contents(after)).toEqual(contents(before))
    expect(others).toEqual([after, after])
    expect(afterStart(diskWith({ [segment]: after }))).toEqual(after)
  })

  it('is given to records from a leader of release 0.1.0, so that all logs stay equal', () => {
    const bytes = released('three/broker-1')
    const disk = diskWith({})
    const log = openOn(disk)
    log.appendRecords({ chunks: [bytes], sizeBytes: bytes.length })
    log.close()
    expect(disk.bytesOf(`metadata/${segment}`).slice()).toEqual(afterStart(diskWith({ [segment]: bytes })))
  })

  it('is not given to a damaged batch, because a new checksum would hide the damage', () => {
    const bytes = Uint8Array.from(released('one/broker-1'))
    bytes[100] = (bytes[100] ?? 0) ^ 1
    const log = openOn(diskWith({ [segment]: bytes }))
    expect(log.endOffset).toBe(0)
    log.close()
  })

  it.each<Survival>(['everything', 'nothing', 'some'])(
    'a crash at any write leaves the old file or the new one, and the next start ends it (%s of the unsynced survives)',
    survival => {
      const before = withDistantTimes()
      const files = { [segment]: before }
      const untroubled = diskWith(files)
      const since = untroubled.changeCount
      const after = afterStart(untroubled)
      expect(untroubled.changeCount - since).toBeGreaterThan(5)
      for (let at = since + 1; at <= untroubled.changeCount; at++) {
        for (let seed = 0; seed < (survival === 'some' ? 5 : 1); seed++) {
          const disk = diskWith(files, seed)
          disk.crashAt = at
          expect(() => afterStart(disk), `change ${at}`).toThrow(SimulatedCrash)
          disk.restart(survival)
          const found = disk.bytesOf(`metadata/${segment}`).slice()
          expect([before, after].map(hex), `change ${at}, seed ${seed}`).toContain(hex(found))
          expect(hex(afterStart(disk))).toBe(hex(after))
          expect(disk.list('metadata')).toEqual([segment])
        }
      }
    },
  )
})

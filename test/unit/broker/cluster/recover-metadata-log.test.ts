import { describe, expect, it } from 'vitest'
import { recoverMetadataLog } from '../../../../broker-core/broker/cluster/recover-metadata-log.ts'
import { quorumStateFile } from '../../../../broker-core/broker/metadata-log/quorum-state-file.ts'
import { openRaftLog } from '../../../../broker-core/broker/metadata-log/raft-log.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { readWhole, replaceWhole } from '../../../../broker-core/kafka/env/whole-file.ts'
import { checkpointFileName, segmentFileName } from '../../../../broker-core/kafka/model/file-names.ts'
import { seededFraction, SimulatedCrash, SimulatedDisk } from '../../../helpers/simulation/sim-disk.ts'

const realEnv = nodeEnv({ logger: { write() {} } })
const directory = 'metadata'
const values = [new Uint8Array(5_000).fill(1)]
const content = { values, membership: [], lastAppendTimeMs: 0 }
const snapshotId = { endOffset: 1, epoch: 1 }
const snapshot = checkpointFileName(snapshotId)
const segment = segmentFileName(1, '.log')
const intact = { hasLostLog: false, hasLostVote: false }

/** A voter with a snapshot, and three flushed batches after it. */
function createVoter(seed = 1) {
  const disk = new SimulatedDisk(seededFraction(seed))
  const env = { ...realEnv, disk }
  const open = () => openRaftLog({ ...env, directory, codecs: env })
  const log = open()
  quorumStateFile({ directory, disk, clusterId: 'c', staticVoterIds: [] }).save({ epoch: 1, leaderId: 1, voted: undefined }, 1)
  log.appendValues(values, 1)
  log.writeSnapshot(snapshotId, content)
  for (let count = 0; count < 3; count++) log.appendValues(values, 1)
  log.flush()
  const read = (name: string) => readWhole(`${directory}/${name}`, disk)
  const change = (name: string, how: (bytes: Uint8Array) => Uint8Array) => replaceWhole(directory, name, [how(read(name))], disk)
  const recover = (node = {}) =>
    recoverMetadataLog(directory, { voterCount: 3, hasPartitions: false, wasCleanShutdown: false, ...node }, env)
  return { disk, log, open, read, change, recover }
}

describe.each([
  ['emptied', () => new Uint8Array(0)],
  ['zero-filled', (bytes: Uint8Array) => bytes.fill(0)],
  ['with a zeroed page', (bytes: Uint8Array) => bytes.fill(0, bytes.length >> 1, (bytes.length >> 1) + 4_096)],
])('DISK-50, DISK-51: %s', (_, damage) => {
  it.each([segment, snapshot])('%s is kept, and the log stays lost until it is restored', name => {
    const { disk, log, open, change, recover } = createVoter()
    log.close()
    change(name, damage)
    const before = disk.list(directory)
    expect(() => recover({ voterCount: 1 })).toThrow('no other controller')
    expect(disk.list(directory)).toEqual(before)
    expect(recover()).toMatchObject({ hasLostLog: true, hasLostVote: false })
    expect(disk.list(directory)).toEqual(expect.arrayContaining([`${segment}.damaged`, `${snapshot}.damaged`]))
    const fetched = open()
    expect(fetched.appendValues(values, 1)).toBe(0)
    fetched.flush()
    disk.restart('nothing')
    expect(recover().hasLostLog).toBe(true)
    recover().onLogRestored()
    expect(recover()).toMatchObject(intact)
  })

  it('quorum-state is kept, and the vote is still lost at the next start', () => {
    const { disk, change, recover } = createVoter()
    change('quorum-state', damage)
    for (const lost of [recover(), recover()]) expect(lost).toMatchObject({ hasLostLog: false, hasLostVote: true })
    expect(disk.list(directory)).toContain('quorum-state.damaged')
  })

  it('the snapshot of a running leader is served intact, and written again', () => {
    const { log, read, change } = createVoter()
    const whole = read(snapshot)
    change(snapshot, damage)
    expect(Buffer.compare(log.readSnapshotBytes(snapshotId, 0, 1_000_000)?.bytes ?? Buffer.of(), whole)).toBe(0)
    expect(Buffer.compare(read(snapshot), whole)).toBe(0)
  })
})

it('DISK-50: without flushed-end, an unreadable tail is damage only after a clean shutdown', () => {
  const { disk, log, change, recover } = createVoter()
  log.close()
  disk.remove(`${directory}/flushed-end`)
  change(segment, bytes => bytes.fill(0, -100))
  expect(recover()).toMatchObject(intact)
  expect(recover({ wasCleanShutdown: true }).hasLostLog).toBe(true)
})

it('DISK-50: a power cut at any write is no damage', () => {
  function work({ log }: ReturnType<typeof createVoter>): void {
    log.truncateTo(2)
    for (let count = 0; count < 3; count++) log.appendValues(values, 2)
    log.flush()
    log.writeSnapshot({ endOffset: 4, epoch: 2 }, content)
    const receiver = log.receiveSnapshot({ endOffset: 20, epoch: 3 })
    receiver.append(log.readSnapshotBytes({ endOffset: 4, epoch: 2 }, 0, 1_000_000)?.bytes ?? Buffer.of())
    receiver.complete()
  }
  const untroubled = createVoter()
  const since = untroubled.disk.changeCount
  work(untroubled)
  for (let at = since + 1; at <= untroubled.disk.changeCount; at++) {
    for (const survival of ['everything', 'nothing', 'some'] as const) {
      const voter = createVoter(at)
      voter.disk.crashAt = at
      expect(() => work(voter)).toThrow(SimulatedCrash)
      voter.disk.restart(survival)
      expect(voter.recover(), `change ${at}, ${survival}`).toMatchObject(intact)
    }
  }
})

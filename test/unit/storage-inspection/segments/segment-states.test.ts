import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { computeSegmentStates } from '../../../../src-main/storage-inspection/segments/segment-states.ts'
import { listStoredFiles } from '../../../../src-main/storage-inspection/segments/stored-segments.ts'

const directory = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
afterAll(() => rmSync(directory, { recursive: true, force: true }))
const env = nodeEnv()
const nameOf = (offset: number, kind: string) => join(directory, `${String(offset).padStart(20, '0')}${kind}`)

/** Four segments of ten records; their times are 1,000, 2,000, 3,000 and 4,000. None has an index. */
for (const [index, baseOffset] of [0, 10, 20, 30].entries()) {
  const records = Array.from({ length: 10 }, () => ({ timestampMs: (index + 1) * 1_000, key: null, value: new Uint8Array(20) }))
  writeFileSync(nameOf(baseOffset, '.log'), encodeBatch({ baseOffset, records }, env))
  utimesSync(nameOf(baseOffset, '.log'), 9, 9)
}
writeFileSync(nameOf(0, '.log.deleted'), new Uint8Array(7))

const none = { logStart: null, highWatermark: null, recoveryPoint: null, cleaned: null }
const statesOf = async (
  retention: { retentionMs?: number; retentionBytes?: number } | undefined,
  {
    checkpoints = none,
    nowMs = 5_500,
  }: { checkpoints?: typeof none | Record<keyof typeof none, number | null>; nowMs?: number } = {},
) => {
  const { segments } = await listStoredFiles(directory)
  const settings =
    retention === undefined ? undefined : { deletesByPolicy: true, retentionMs: -1, retentionBytes: -1, ...retention }
  return computeSegmentStates(segments, checkpoints, { settings, nowMs })
}

describe('the state of each segment', () => {
  it('without known settings nothing is due, and the newest segment is active', async () => {
    expect(await statesOf(undefined)).toEqual({ states: ['sealed', 'sealed', 'sealed', 'active'], nextDeletionMs: null })
  })

  it('follows the times of the records, not those of the files', async () => {
    // At 5,500, a retention of 3,000 ms covers everything from before 2,500.
    expect(await statesOf({ retentionMs: 3_000 })).toEqual({
      states: ['deletable', 'deletable', 'sealed', 'active'],
      nextDeletionMs: 6_000,
    })
  })

  it('follows the size of the partition', async () => {
    const [first] = (await listStoredFiles(directory)).segments
    const { states } = await statesOf({ retentionBytes: (first?.sizeBytes ?? 0) * 3 })
    expect(states).toEqual(['deletable', 'sealed', 'sealed', 'active'])
  })

  it('reflects the log start offset and the cleaner checkpoint', async () => {
    const { states } = await statesOf(undefined, { checkpoints: { ...none, logStart: 10, cleaned: 29 } })
    expect(states).toEqual(['deletable', 'compacted', 'sealed', 'active'])
  })

  it('files that are waiting for removal are counted separately', async () => {
    const { segments, removed } = await listStoredFiles(directory)
    expect([segments.length, removed]).toEqual([4, { count: 1, sizeBytes: 7 }])
  })
})

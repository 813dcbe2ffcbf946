import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { array, assert, asyncProperty, constantFrom, integer, record } from 'fast-check'
import { afterAll, describe, expect, it } from 'vitest'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { createDirectoryNetwork } from '../../../src-main/log-files/directory-network.ts'
import { recordsFrom } from '../../helpers/clients/read-records.ts'

const env = nodeEnv()
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

let directories = 0

/** A directory with one partition that has these segments, by base offset. */
function directoryOf(segments: ReadonlyMap<number, Uint8Array>): string {
  directories += 1
  const path = join(folder, String(directories))
  mkdirSync(join(path, 't-0'), { recursive: true })
  for (const [offset, bytes] of segments) writeFileSync(join(path, 't-0', `${String(offset).padStart(20, '0')}.log`), bytes)
  return path
}

/** What a reader gets from it, reading from the beginning and from each single offset. */
async function readAll(path: string, bytesMax: number) {
  const client = createClient(
    { bootstrap: 'log-directory:9092', clientId: 'test' },
    { ...env, network: createDirectoryNetwork(path, env) },
  )
  const offsets: number[] = []
  /** The first and the last offset of the damaged batch. */
  const damaged: number[] = []
  for (let offset = 0; ; ) {
    const answer = await readPartition(client, { topic: 't', partition: 0, offset, isolation: 'read_committed', bytesMax })
    for (const batch of answer.batches) {
      if (!isDamaged(batch)) offsets.push(...recordsFrom(client, batch, answer.fromOffset).map(it => it.offset))
      else damaged.push(batch.firstOffset, batch.lastOffset)
    }
    if (answer.nextOffset >= answer.endOffset) break
    expect(answer.nextOffset).toBeGreaterThan(offset)
    offset = answer.nextOffset
  }
  await client.close()
  return { offsets, damaged }
}

const batchOf = (baseOffset: number, count: number): Uint8Array =>
  encodeBatch(
    {
      baseOffset,
      records: Array.from({ length: count }, (_, at) => ({ timestampMs: 1_000 + at, key: null, value: Uint8Array.of(at) })),
    },
    env,
  )

describe('a log directory that no broker recovered', () => {
  it('returns every valid record, whichever bytes of one batch are damaged', async () => {
    const counts = array(integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 6 })
    const change = record({
      batch: integer({ min: 0, max: 5 }),
      at: integer({ min: 0, max: 200 }),
      bit: integer({ min: 0, max: 7 }),
    })
    const holds = asyncProperty(
      counts,
      change,
      integer({ min: 1, max: 6 }),
      constantFrom(1, 200, 100_000),
      async (made, { batch, at, bit }, cut, bytesMax) => {
        let end = 0
        const batches = made.map(count => {
          const bytes = batchOf(end, count)
          end += count
          return { bytes, offsets: Array.from({ length: count }, (_, index) => end - count + index) }
        })
        const chosen = batches[batch % batches.length] as (typeof batches)[number]
        const position = 8 + (at % (chosen.bytes.length - 8))
        chosen.bytes[position] = (chosen.bytes[position] as number) ^ (1 << bit)
        const segments = new Map([
          [0, batches.slice(0, cut)],
          [batches[cut]?.offsets[0] ?? -1, batches.slice(cut)],
        ])
        segments.delete(-1)
        const files = new Map([...segments].map(([offset, some]) => [offset, Buffer.concat(some.map(it => it.bytes))]))
        const read = await readAll(directoryOf(files), bytesMax)
        const isHarmless = position >= 12 && position < 16
        const others = batches.filter(it => it !== chosen || isHarmless).flatMap(it => it.offsets)
        expect(read.offsets).toEqual(others)
        expect(isHarmless ? [] : chosen.offsets).toEqual(expect.arrayContaining(read.damaged))
        if (!isHarmless) expect(read.damaged).toContain(chosen.offsets[0])
      },
    )
    await assert(holds, { numRuns: 40 })
  })
})

import { array, assert, asyncProperty, constantFrom, integer, record } from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { setInt32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { oldMessage } from '../../helpers/data/old-messages.ts'
import { recordsFrom } from '../../helpers/clients/read-records.ts'
import { scriptedCluster, type ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'

let cluster: ScriptedCluster
let client: KafkaClient
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  client = cluster.client()
})
afterEach(() => client.close())

interface Seen {
  readonly offsets: number[]
  readonly damaged: { readonly from: number; readonly to: number; readonly why: string }[]
}

/** Reads everything from an offset to the end. */
async function readOn(bytesMax: number, from = 0): Promise<Seen> {
  const seen: Seen = { offsets: [], damaged: [] }
  for (let offset = from; ; ) {
    const answer = await readPartition(client, { topic: 't', partition: 0, offset, isolation: 'read_uncommitted', bytesMax })
    for (const batch of answer.batches) {
      if (isDamaged(batch)) seen.damaged.push({ from: batch.firstOffset, to: batch.lastOffset, why: batch.damage })
      else seen.offsets.push(...recordsFrom(client, batch, answer.fromOffset).map(it => it.offset))
    }
    if (answer.nextOffset >= answer.endOffset) return seen
    expect(answer.nextOffset).toBeGreaterThan(offset)
    offset = answer.nextOffset
  }
}

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, index) => from + index)

/** Three batches of three records. The test can damage the middle one. */
function threeBatches(): { readonly log: ScriptedLog; readonly middle: Uint8Array } {
  const log = new ScriptedLog()
  for (const name of ['a', 'b', 'c']) log.append([`${name} 0`, `${name} 1`, `${name} 2`])
  log.serve(cluster)
  return { log, middle: log.batches[1] as Uint8Array }
}

describe('a damaged batch', () => {
  it.each<readonly [string, (batch: Uint8Array) => void, RegExp]>([
    ['one byte of a value', batch => batch.set([0xff], batch.length - 3), /^wrong checksum$/],
    ['a length that is too long', batch => setInt32(batch, 8, 5_000), /^cut off: \d+ of 5012 bytes/],
    ['a length beyond everything', batch => setInt32(batch, 8, 2_000_000_000), /^cut off/],
    ['a length that is too short', batch => setInt32(batch, 8, 70), /^wrong checksum/],
    ['a length below zero', batch => setInt32(batch, 8, -7), /^(impossible length: -7|the broker cannot read it)/],
    ['the number of a future format', batch => batch.set([3], 16), /^record format 3 is unknown/],
    ['the number of an old format', batch => batch.set([1], 16), /^record format 1 is unknown/],
    ['an offset that cannot be', batch => batch.set([0x7f], 1), /^impossible offset/],
    ['zeros all over', batch => batch.fill(0), /the broker cannot read it/],
  ])('with %s is reported, and the batches around it are read', async (_, damage, why) => {
    const { middle } = threeBatches()
    damage(middle)
    for (const bytesMax of [1, 150, 100_000]) {
      const { offsets, damaged } = await readOn(bytesMax)
      expect(offsets).toEqual([0, 1, 2, 6, 7, 8])
      expect(damaged).toEqual([{ from: 3, to: 5, why: expect.stringMatching(why) }])
    }
    expect(await readOn(1, 4)).toMatchObject({ offsets: [6, 7, 8], damaged: [{ to: 5 }] })
  })

  it('is different from messages older than Kafka 0.11, which are read as others are', async () => {
    const { log } = threeBatches()
    // Shorter than the header of a batch.
    const messages = [3, 4, 5].map(offset => oldMessage({ magic: 1, offset, timestampMs: 5, value: 'x' }))
    log.replace(1, Uint8Array.from(Buffer.concat(messages)))
    expect(await readOn(100_000)).toEqual({ offsets: range(0, 8), damaged: [] })
  })

  it('reaches to the end of the log if it is the last one, and to its start if it is the first one', async () => {
    const { log } = threeBatches()
    log.batches[0]?.set([9], 70)
    log.batches[2]?.set([9], 70)
    expect(await readOn(1)).toMatchObject({
      offsets: [3, 4, 5],
      damaged: [
        { from: 0, to: 2 },
        { from: 6, to: 8 },
      ],
    })
  })

  it('that the broker itself cannot read is skipped by requesting later offsets', async () => {
    const { log } = threeBatches()
    log.refuse(3, 5)
    const damaged = [{ from: 3, to: 5, why: 'the broker cannot read it: CORRUPT_MESSAGE' }]
    expect(await readOn(100_000)).toEqual({ offsets: [0, 1, 2, 6, 7, 8], damaged })
  })

  it('never affects its neighbours, whichever byte is damaged and however large the responses are', async () => {
    const batches = array(record({ count: integer({ min: 1, max: 4 }), compression: constantFrom('none', 'gzip') }), {
      minLength: 1,
      maxLength: 6,
    })
    const flip = record({
      batch: integer({ min: 0, max: 5 }),
      at: integer({ min: 0, max: 200 }),
      bit: integer({ min: 0, max: 7 }),
    })
    const holds = asyncProperty(batches, flip, constantFrom(1, 200, 100_000), async (made, { batch, at, bit }, bytesMax) => {
      const log = new ScriptedLog()
      const written = made.map(({ count, compression }) => log.append(range(1, count).map(String), { compression }))
      const chosen = batch % made.length
      const bytes = log.batches[chosen] as Uint8Array
      const position = notCovered + (at % (bytes.length - notCovered))
      bytes[position] = (bytes[position] as number) ^ (1 << bit)
      log.serve(cluster)
      const { offsets, damaged } = await readOn(bytesMax)
      const own = written[chosen] as readonly number[]
      expect(offsets).toEqual(written.flat().filter(offset => !own.includes(offset)))
      const missing = damaged.flatMap(it => range(it.from, it.to))
      // If the number of its offsets is damaged, it seems to have fewer, or the broker skips it as if it were compacted.
      if (position >= 23 && position < 27) expect(own).toEqual(expect.arrayContaining(missing))
      else expect(missing).toEqual(own)
    })
    await assert(holds, { numRuns: 100 })
  })
})

/** The offset and epoch of a batch, which leaders write, so no checksum covers them. The length between them is checked. */
const notCovered = 16

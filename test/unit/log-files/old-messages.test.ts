import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { createDirectoryNetwork } from '../../../src-main/log-files/directory-network.ts'
import { compressedMessages, oldMessage } from '../../helpers/data/old-messages.ts'
import { readAllRecords } from '../../helpers/clients/read-records.ts'

const env = nodeEnv()
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** A topic with one segment for each part, named after its first offset. */
function clientOn(name: string, parts: ReadonlyMap<number, readonly Uint8Array[]>) {
  const path = join(folder, name)
  mkdirSync(join(path, 't-0'), { recursive: true })
  for (const [offset, some] of parts)
    writeFileSync(join(path, 't-0', `${String(offset).padStart(20, '0')}.log`), Buffer.concat(some))
  return createClient(
    { bootstrap: 'log-directory:9092', clientId: 'test', retries: false },
    { ...env, network: createDirectoryNetwork(path, env) },
  )
}

const text = (bytes: Uint8Array | null): string => (bytes === null ? '-' : Buffer.from(bytes).toString())

async function linesOf(client: ReturnType<typeof clientOn>, offset = 0): Promise<string[]> {
  const records = await readAllRecords(client, { topic: 't', partition: 0, offset, isolation: 'read_committed' })
  return records.map(it => `${it.offset} ${it.timestampMs} ${text(it.key)} ${text(it.value)}`)
}

const plain = (magic: 0 | 1, offset: number) => ({
  magic,
  offset,
  timestampMs: 1_000 + offset,
  key: offset % 2 === 0 ? `k${offset}` : null,
  value: offset % 5 === 4 ? null : `v${offset}`,
})
const lineOf = (magic: 0 | 1, offset: number) => {
  const { timestampMs, key, value } = plain(magic, offset)
  return `${offset} ${magic === 0 ? -1 : timestampMs} ${key ?? '-'} ${value ?? '-'}`
}
const offsets = (from: number, count: number) => Array.from({ length: count }, (_, index) => from + index)

describe('messages in the formats from before Kafka 0.11', () => {
  it.each([0, 1] as const)('are read in format %i, alone and in compressed messages of every codec', async magic => {
    const some = (from: number, count: number) => offsets(from, count).map(offset => plain(magic, offset))
    const parts = new Map([
      [0, [...some(0, 6).map(oldMessage), compressedMessages('gzip', some(6, 4)), ...some(10, 2).map(oldMessage)]],
      [12, [compressedMessages('snappy', some(12, 5)), compressedMessages('lz4', some(17, 3)), ...some(20, 1).map(oldMessage)]],
    ])
    const client = clientOn(`format-${magic}`, parts)
    expect(await linesOf(client)).toEqual(offsets(0, 21).map(offset => lineOf(magic, offset)))
    expect(await linesOf(client, 14)).toEqual(offsets(14, 7).map(offset => lineOf(magic, offset)))
    await client.close()
  })

  it('keep the offsets that compaction has left, and the time at which the broker wrote them', async () => {
    const inside = [3, 5, 9].map(offset => ({ ...plain(1, offset), offset, timestampMs: 7 }))
    const appended = { ...plain(1, 10), timestampMs: 500, isAppendTime: true }
    const client = clientOn('compacted', new Map([[0, [compressedMessages('gzip', inside, true), oldMessage(appended)]]]))
    expect(await linesOf(client)).toEqual(['3 7 - v3', '5 7 - v5', '9 7 - -', '10 500 k10 v10'])
    await client.close()
  })

  it('are found by time, and can be followed by batches of the current format', async () => {
    const today = encodeBatch({ baseOffset: 8, records: [{ timestampMs: 2_000, key: null, value: Buffer.from('new') }] }, env)
    const old = offsets(0, 4).map(offset => oldMessage(plain(1, offset)))
    const packed = compressedMessages(
      'gzip',
      offsets(4, 4).map(offset => plain(1, offset)),
    )
    const client = clientOn('times', new Map([[0, [...old, packed, today]]]))
    expect((await linesOf(client)).at(-1)).toBe('8 2000 - new')
    const at = [1_002, 1_006, 1_500, 9_999].map(timestampMs => ({ topic: 't', partition: 0, at: { timestampMs } }))
    expect((await listOffsets(client, at)).map(it => it.offset)).toEqual([2, 6, 8, -1])
    await client.close()
  })

  it('do not hide the others when damaged', async () => {
    const parts = offsets(0, 5).map(offset => oldMessage(plain(1, offset)))
    const damaged = parts[2] as Buffer
    damaged[damaged.length - 1] = 0
    const client = clientOn('damaged', new Map([[0, parts]]))
    const { readPartition } = await import('../../../broker-core/client/reading/read-partition.ts')
    const { batches } = await readPartition(client, {
      topic: 't',
      partition: 0,
      offset: 0,
      isolation: 'read_committed',
      bytesMax: 9_999,
    })
    expect(batches.map(it => ('damage' in it ? `${it.firstOffset} ${it.damage}` : it.lastOffset))).toEqual([
      1,
      '2 wrong checksum',
      4,
    ])
    await client.close()
  })
})

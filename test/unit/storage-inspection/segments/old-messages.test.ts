import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openDirectoryCalls, type DirectoryCalls } from '../../../helpers/app/directory-calls.ts'
import { compressedMessages, oldMessage } from '../../../helpers/data/old-messages.ts'

const messages = Array.from({ length: 9 }, (_, offset) => ({
  magic: 1 as const,
  offset,
  timestampMs: 1_000 + offset,
  key: offset === 2 ? null : 'key',
  value: `value ${offset}`,
}))
const plain = messages.slice(0, 4).map(oldMessage)
const packed = compressedMessages('gzip', messages.slice(4))
const plainBytes = plain.reduce((sum, { length }) => sum + length, 0)

/** Kafka's dump tool prints the same positions, sizes and checksums for such a file. */
describe('the storage of messages from before Kafka 0.11', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  const segment = { topic: 't', partition: 0, broker: 0, segment: 0 }
  let directory: DirectoryCalls
  beforeAll(() => {
    mkdirSync(join(folder, 't-0'))
    writeFileSync(join(folder, 't-0', `${'0'.repeat(20)}.log`), Buffer.concat([...plain, packed]))
    directory = openDirectoryCalls(folder)
  })
  afterAll(async () => {
    await directory.close()
    rmSync(folder, { recursive: true })
  })

  it('shows consecutive messages as one batch, and a compressed message as another', async () => {
    const { call, connection } = directory
    const { batches } = await call('storage.batches', { connection, ...segment })
    expect(batches).toMatchObject([
      {
        position: 0,
        sizeBytes: plainBytes,
        baseOffset: 0,
        lastOffset: 3,
        header: { codec: 'none', recordCount: 4, maxTimestampMs: 1_003 },
      },
      {
        position: plainBytes,
        sizeBytes: packed.length,
        baseOffset: 4,
        lastOffset: 8,
        header: { codec: 'gzip', recordCount: 5, maxTimestampMs: 1_008 },
      },
    ])
    expect(batches.map(it => it.problem)).toEqual([undefined, undefined])
  })

  it('shows header, checksum and records with their bytes', async () => {
    const { call, connection } = directory
    const detail = await call('storage.batch', { connection, ...segment, position: plainBytes })
    expect(detail.fields.map(({ name, value }) => [name, value])).toEqual([
      ['offset', 8],
      ['messageSize', packed.length - 12],
      ['crc', packed.readUInt32BE(12)],
      ['magic', 1],
      ['attributes', 1],
      ['timestamp', 1_008],
    ])
    expect(detail.crc.computed).toBe(packed.readUInt32BE(12))
    expect(detail.records.map(({ offset, timestampMs, valueBytes }) => [offset, timestampMs, valueBytes])).toEqual(
      messages.slice(4).map(({ offset, timestampMs }) => [offset, timestampMs, 7]),
    )
    const record = await call('storage.record', { connection, ...segment, position: 0, record: 2 })
    expect([record.offset, record.bytes]).toEqual([2, plain[2]?.toString('hex')])
    expect(record.fields.at(-1)).toEqual({ name: 'value', at: 34, length: 7, value: null })
  })

  it('explains how an offset or a time is found', async () => {
    const { call, connection } = directory
    const replica = { connection, topic: 't', partition: 0, broker: 0 }
    for (const to of [{ offset: 6 }, { timestampMs: 1_006 }])
      expect((await call('storage.seek', { ...replica, to })).record).toMatchObject({ offset: 6, timestampMs: 1_006 })
  })
})

import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  openSync,
  closeSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { array, assert, asyncProperty, constantFrom, integer, nat, record } from 'fast-check'
import { afterAll, describe, expect, it } from 'vitest'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { FailureError } from '../../../../src-main/contract/failure.ts'
import { LogDirectoryError } from '../../../../src-main/log-files/log-roots.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { oldMessage } from '../../../helpers/data/old-messages.ts'
import { openDirectoryCalls, type DirectoryCalls } from '../../../helpers/app/directory-calls.ts'
import { findAll, firstMs, writePartition, type FoundPartition } from '../../../helpers/data/stored-partition.ts'
import { linkToFile } from '../../../helpers/system/platform.ts'

const stored = writePartition(40)
afterAll(() => stored.remove())

async function inDirectory<T>(path: string, use: (directory: DirectoryCalls) => Promise<T>): Promise<T> {
  const directory = openDirectoryCalls(path)
  try {
    return await use(directory)
  } finally {
    await directory.close()
  }
}

const sound = await inDirectory(stored.copy(), findAll)
const segments = [...new Set(sound.batches.map(it => it.segment))]
const [first = 0, second = 0, last = 0] = [segments[0], segments[1], segments.at(-1)]
const batchesOf = (segment: number) => sound.batches.filter(it => it.segment === segment)
const offsetsIn = (batches: FoundPartition['batches']): number[] =>
  batches.flatMap(it => Array.from({ length: it.lastOffset - it.baseOffset + 1 }, (_, index) => it.baseOffset + index))
const fileName = (segment: number, kind: string) => `${String(segment).padStart(20, '0')}${kind}`
/** In the middle of its segment, with neighbours on both sides. */
const middle = batchesOf(second)[3] ?? sound.batches[0]

function change(path: string, edit: (bytes: Buffer) => void): void {
  const bytes = readFileSync(path)
  edit(bytes)
  writeFileSync(path, bytes)
}

interface Damage {
  readonly name: string
  readonly damage: (partition: string) => void
  /** What the calls say about it. */
  readonly problem: RegExp | undefined
  readonly lost?: readonly number[]
}

const inMiddle = (at: number, edit: (bytes: Buffer, at: number) => void) => (partition: string) =>
  change(join(partition, fileName(second, '.log')), bytes => edit(bytes, (middle?.position ?? 0) + at))
const lostMiddle = offsetsIn(middle === undefined ? [] : [middle])
const lastBatch = sound.batches.slice(-1)

const cases: readonly Damage[] = [
  {
    name: 'a last batch that was cut off',
    damage: partition => truncateSync(join(partition, fileName(last, '.log')), (lastBatch[0]?.position ?? 0) + 70),
    problem: /^the file ends before the batch does$/,
    lost: offsetsIn(lastBatch),
  },
  {
    name: 'a changed bit in a record',
    damage: inMiddle(80, (bytes, at) => (bytes[at] = (bytes[at] ?? 0) ^ 4)),
    problem: /^the checksum does not match the content$/,
    lost: lostMiddle,
  },
  {
    name: 'a wrong length',
    damage: inMiddle(8, (bytes, at) => bytes.writeInt32BE(2_000_000_000, at)),
    problem: /^(the file ends before the batch does|the checksum does not match the content)$/,
    lost: lostMiddle,
  },
  {
    name: 'an offset that is far too large',
    damage: inMiddle(0, (bytes, at) => bytes.writeInt32BE(middle === undefined ? 0 : middle.baseOffset + 3, at + 4)),
    problem: /^its offset \d+ does not fit the next batch$/,
    lost: lostMiddle,
  },
  {
    name: 'zeros in place of a batch',
    damage: inMiddle(0, (bytes, at) => bytes.fill(0, at, at + (middle?.sizeBytes ?? 0))),
    problem: /^these bytes are not a batch$/,
    lost: lostMiddle,
  },
  {
    name: 'zeros at the end, which reserve room',
    damage: partition => appendFileSync(join(partition, fileName(last, '.log')), new Uint8Array(100_000)),
    problem: undefined,
  },
  {
    name: 'no indexes',
    damage: partition => {
      for (const name of readdirSync(partition)) if (name.endsWith('index')) rmSync(join(partition, name))
    },
    problem: /\.timeindex is missing or empty; brokers rebuild it at startup$/,
  },
  {
    name: 'an index that was cut off',
    damage: partition => truncateSync(join(partition, fileName(first, '.index')), 13),
    problem: /^0{20}\.index is damaged: 5 bytes are left after its last whole entry$/,
  },
  {
    name: 'the index of another segment',
    damage: partition => copyFileSync(join(partition, fileName(second, '.index')), join(partition, fileName(first, '.index'))),
    problem: /^0{20}\.index is wrong: entry \d+ points to byte \d+, where no batch has offset \d+$/,
  },
  {
    name: 'an index that points behind the segment',
    damage: partition => change(join(partition, fileName(first, '.index')), bytes => bytes.writeInt32BE(1_000_000, 12)),
    problem: /^0{20}\.index is wrong: entry 2 points to byte 1000000, outside of the segment$/,
  },
  {
    name: 'an index that does not ascend',
    damage: partition =>
      change(join(partition, fileName(first, '.index')), bytes => {
        const entry = Buffer.from(bytes.subarray(0, 8))
        bytes.copy(bytes, 0, 8, 16)
        entry.copy(bytes, 8)
      }),
    problem: /^0{20}\.index is wrong: entry 2 is not after the one before it$/,
  },
  {
    name: 'the time index of another segment',
    damage: partition =>
      copyFileSync(join(partition, fileName(second, '.timeindex')), join(partition, fileName(last, '.timeindex'))),
    problem: undefined,
  },
  {
    name: 'a damaged producer snapshot',
    damage: partition => writeFileSync(join(partition, fileName(second, '.snapshot')), 'no snapshot'),
    problem: /\.snapshot is damaged: its checksum or length is wrong$/,
  },
  {
    name: 'an empty segment',
    damage: partition => truncateSync(join(partition, fileName(second, '.log')), 0),
    problem: undefined,
    lost: offsetsIn(batchesOf(second)),
  },
  {
    name: 'a segment whose name does not fit its content',
    damage: partition => renameSync(join(partition, fileName(last, '.log')), join(partition, fileName(900, '.log'))),
    problem: new RegExp(`^0{17}900\\.log begins with offset ${last}, which does not belong in a segment with this name$`),
    lost: offsetsIn(batchesOf(last)),
  },
  {
    name: 'a segment that cannot be read',
    damage(partition) {
      const path = join(partition, fileName(second, '.log'))
      rmSync(path)
      linkToFile(path, path)
    },
    problem: /\.log cannot be read: it is a broken symbolic link$/,
    lost: offsetsIn(batchesOf(second)),
  },
  {
    name: 'a segment on another disk, behind a symbolic link',
    damage(partition) {
      const path = join(partition, fileName(second, '.log'))
      renameSync(path, join(partition, 'elsewhere'))
      linkToFile(join(partition, 'elsewhere'), path)
    },
    problem: undefined,
  },
  {
    name: 'messages in the format of Kafka 0.10, with the index of other batches',
    damage: partition => writeFileSync(join(partition, fileName(first, '.log')), Buffer.concat(oldMessages(second))),
    problem: /^0{20}\.index is wrong: entry \d+ points to byte \d+, outside of the segment$/,
  },
  {
    name: 'a file of another program',
    damage: partition => writeFileSync(join(partition, fileName(first, '.log')), 'GET / 200 in 12 ms\n'.repeat(5_000)),
    problem: /^these bytes are not a batch$/,
    lost: offsetsIn(batchesOf(first)),
  },
]

const oldMessages = (count: number): Buffer[] =>
  Array.from({ length: count }, (_, offset) =>
    oldMessage({ magic: 1, offset, timestampMs: firstMs + offset * 1_000, value: 'old' }),
  )

/** The record that `storage.seek` finds, or the reason why there is none. */
async function seek(directory: DirectoryCalls, to: { offset: number } | { timestampMs: number }): Promise<number | string> {
  try {
    const found = await directory.call('storage.seek', {
      connection: directory.connection,
      topic: 't',
      partition: 0,
      broker: 1,
      to,
    })
    return found.record?.offset ?? found.problem ?? 'nothing'
  } catch (error) {
    if (error instanceof FailureError) return error.failure.message
    throw error
  }
}

describe('a partition with damaged files', () => {
  it('is valid before it is damaged', () => {
    expect([segments.length >= 3, sound.problems]).toEqual([true, []])
    expect(sound.offsets).toEqual(offsetsIn(sound.batches))
  })

  it.each(cases)('$name: says what is wrong, and shows everything else', async ({ damage, problem, lost = [] }) => {
    const path = stored.copy()
    damage(join(path, 't-0'))
    await inDirectory(path, async directory => {
      const { offsets, problems } = await findAll(directory)
      expect(offsets).toEqual(sound.offsets.filter(it => !lost.includes(it)))
      if (problem === undefined) expect(problems).toEqual([])
      else expect(problems).toContainEqual(expect.stringMatching(problem))
      // Some of each segment, and the neighbours of what is lost.
      for (const offset of offsets.filter(it => it % 9 === 0 || lost.includes(it + 1) || lost.includes(it - 1))) {
        expect([offset, await seek(directory, { offset })]).toEqual([offset, offset])
        const isFirstOfItsTime = !lost.includes(offset - 1)
        if (isFirstOfItsTime) expect(await seek(directory, { timestampMs: firstMs + offset * 1_000 })).toBe(offset)
      }
    })
  })

  it('finds all valid batches, whatever happens to one file', async () => {
    const files = readdirSync(join(stored.copy(), 't-0')).filter(name => /^\d{20}\./.test(name))
    const damage = record({
      file: constantFrom(...files),
      kind: constantFrom('flip', 'overwrite', 'zero', 'cut', 'insert'),
      at: nat(2_400),
      length: integer({ min: 1, max: 300 }),
      bytes: array(integer({ min: 0, max: 255 }), { minLength: 1, maxLength: 20 }),
    })
    const holds = asyncProperty(damage, nat(), async ({ file, kind, at, length, bytes }, seed) => {
      const path = stored.copy()
      const target = join(path, 't-0', file)
      const before = readFileSync(target)
      const from = before.length === 0 ? 0 : at % before.length
      const to = kind === 'flip' ? from + 1 : Math.min(before.length, from + length)
      writeFileSync(target, damaged(before, { kind, from, to, bytes }))
      const isHit = (batch: FoundPartition['batches'][number]) =>
        file === fileName(batch.segment, '.log') &&
        batch.position < Math.max(to, from + 1) &&
        batch.position + batch.sizeBytes > from
      const isCut = (batch: FoundPartition['batches'][number]) =>
        kind === 'cut' && file === fileName(batch.segment, '.log') && batch.position + batch.sizeBytes > from
      const kept = offsetsIn(sound.batches.filter(it => !isHit(it) && !isCut(it)))
      await inDirectory(path, async directory => {
        const { offsets } = await findAll(directory)
        expect(kept.filter(offset => !offsets.includes(offset))).toEqual([])
        const wanted = kept[seed % kept.length] ?? 0
        expect(await seek(directory, { offset: wanted })).toBe(wanted)
      })
      rmSync(path, { recursive: true })
    })
    await assert(holds, { numRuns: 10, seed: 20 })
  })
})

function damaged(
  before: Buffer,
  { kind, from, to, bytes }: { kind: string; from: number; to: number; bytes: readonly number[] },
): Buffer {
  const after = Buffer.from(before)
  if (kind === 'cut') return after.subarray(0, from)
  if (kind === 'insert') return Buffer.concat([before.subarray(0, from), Buffer.from(bytes), before.subarray(from)])
  if (kind === 'zero') return after.fill(0, from, to)
  if (kind === 'overwrite') return after.fill(Buffer.from(bytes), from, to)
  if (from < after.length) after[from] = (after[from] ?? 0) ^ (1 << ((bytes[0] ?? 0) % 8))
  return after
}

describe('other directories', () => {
  const topic = { topic: 't', partition: 0 }

  it('a growing segment has its new size, and one that is deleted while it is shown is reported as gone', async () => {
    const path = stored.copy()
    // A directory that has not changed for a while is listed only once.
    utimesSync(join(path, 't-0'), 9, 9)
    await inDirectory(path, async directory => {
      const { connection } = directory
      const lastSize = async () =>
        (await directory.call('storage.partition', { connection, ...topic })).segments.at(-1)?.sizeBytes ?? 0
      const before = await lastSize()
      appendFileSync(join(path, 't-0', fileName(last, '.log')), new Uint8Array(100))
      expect(await lastSize()).toBe(before + 100)
      rmSync(join(path, 't-0', fileName(second, '.log')))
      const gone = directory.call('storage.batches', { connection, ...topic, broker: 1, segment: second })
      await expect(gone).rejects.toThrow(`segment ${second} is no longer on the disk`)
    })
  })

  it('an unrelated folder is rejected with the reason', () => {
    const path = join(stored.copy(), 'photos')
    mkdirSync(join(path, 'holiday-2020'), { recursive: true })
    writeFileSync(join(path, 'holiday-2020', 'beach.jpg'), 'no log')
    expect(() => openDirectoryCalls(path)).toThrow(LogDirectoryError)
    expect(() => openDirectoryCalls(path)).toThrow(/photos contains no partitions: choose a broker’s log directory/)
  })

  it('positions beyond 4 GB are exact, and no memory is allocated for lengths that a file only claims', async () => {
    const path = stored.copy()
    const file = openSync(join(path, 't-0', fileName(last, '.log')), 'w')
    const batch = (offset: number) =>
      encodeBatch({ baseOffset: offset, records: [{ timestampMs: 1, key: null, value: Uint8Array.of(7) }] }, nodeEnv())
    const hugeBytes = 1_500_000_000
    const positions = [0, 1, 2, 3].map(index => index * hugeBytes)
    for (const [index, position] of positions.entries()) {
      const bytes = Buffer.from(batch(last + index))
      if (index < 3) bytes.writeInt32BE(hugeBytes - 12, 8)
      writeSync(file, bytes, 0, bytes.length, position)
    }
    closeSync(file)
    rmSync(join(path, 't-0', fileName(last, '.index')))
    await inDirectory(path, async directory => {
      const order = { connection: directory.connection, ...topic, broker: 1, segment: last }
      const { batches } = await directory.call('storage.batches', order)
      expect(batches.map(it => it.position)).toEqual(positions)
      const { crc, records } = await directory.call('storage.batch', { ...order, position: positions[3] ?? 0 })
      expect([crc.stored === crc.computed, records[0]?.offset]).toEqual([true, last + 3])
      expect(await seek(directory, { offset: last + 3 })).toBe(last + 3)
      expect(await seek(directory, { offset: last + 1 })).toMatch(/^the batch has 1500000000 bytes; batches over/)
    })
  })

  it('a search by time reports an unreadable batch that may have the record, if no later segment has a match', async () => {
    const path = stored.copy()
    const futureMs = firstMs + 1_000_000_000
    const records = [{ timestampMs: futureMs, key: null, value: Uint8Array.of(7) }]
    const batch = Buffer.from(encodeBatch({ baseOffset: second, records }, nodeEnv()))
    const gzipAttributes = 1
    batch.writeInt16BE(gzipAttributes, 21)
    writeFileSync(join(path, 't-0', fileName(second, '.log')), batch)
    for (const suffix of ['.index', '.timeindex']) rmSync(join(path, 't-0', fileName(second, suffix)))
    expect(await inDirectory(path, directory => seek(directory, { timestampMs: futureMs }))).toMatch(/gzip/)
  })

  it('many segments are listed, and each can be opened', async () => {
    const count = bulk(500, 10_000)
    const path = stored.copy()
    const empty = join(path, 't-0')
    for (let index = 1; index <= count; index += 1) writeFileSync(join(empty, fileName(1_000 * index, '.log')), '')
    await inDirectory(path, async directory => {
      const { connection } = directory
      const { segments: listed } = await directory.call('storage.partition', { connection, ...topic })
      expect(listed.length).toBe(segments.length + count)
      const order = { connection, ...topic, broker: 1, segment: (1_000 * count) / 2 }
      expect(await directory.call('storage.segment', order)).toMatchObject({ baseOffset: order.segment, sizeBytes: 0 })
      expect(await seek(directory, { offset: 3 })).toBe(3)
    })
  })
})

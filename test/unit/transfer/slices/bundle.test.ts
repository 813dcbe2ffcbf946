import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { afterAll, describe, expect, it } from 'vitest'
import { fromBufferPromise } from 'yauzl'
import { ZipFile } from 'yazl'
import { compressionNames } from '../../../../broker-core/kafka/env/codec.ts'
import { batchCompression, batchHeaderBytes, stampCrc } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { FailureError } from '../../../../src-main/contract/failure.ts'
import { createBundleWriter } from '../../../../src-main/transfer/slices/bundle/bundle-writer.ts'
import { isBundle } from '../../../../src-main/transfer/slices/bundle/is-bundle.ts'
import { openBundle } from '../../../../src-main/transfer/slices/bundle/open-bundle.ts'
import { PieceCollector } from '../../../../src-main/transfer/slices/bundle/piece-collector.ts'
import type { Slice } from '../../../../src-main/transfer/slices/bundle/slice.ts'
import { openStaged, createStagingWriter } from '../../../../src-main/transfer/slices/bundle/staged-slice.ts'
import { batchAt, codecs, contentsOf, topicOf, writeBundle, type Written } from '../../../helpers/data/slices.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bundle-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const pathOf = (name: string) => join(folder, name)

const topics = [
  topicOf('orders', [
    [100, 110],
    [7, 8],
  ]),
]
const inEveryCodec = compressionNames.map((compression, index) => batchAt(100 + 2 * index, ['one', 'two'], { compression }))
const written: Written[] = [
  ['orders', 0, inEveryCodec.slice(0, 2)],
  ['orders', 1, [batchAt(7, ['seven'])]],
  ['orders', 0, inEveryCodec.slice(2)],
]

async function batchesOf(slice: Slice, partition: number): Promise<Uint8Array[]> {
  const batches: Uint8Array[] = []
  for await (const piece of slice.batchesOf('orders', partition)) batches.push(...batchesIn(piece))
  return batches
}

const seen = (batch: Uint8Array) => ({
  codec: batchCompression(batch, 0),
  records: [...recordsOf(batch, codecs.compression)].map(({ headers, key, offset, timestampMs, value }) => ({
    offset,
    timestampMs,
    parts: [key, value, ...headers.map(header => header.value)].map(part => part && Buffer.from(part).toString()),
  })),
})

async function readAll(path: string) {
  const bundle = await openBundle(path)
  try {
    return { contents: bundle.contents, batches: [...(await batchesOf(bundle, 0)), ...(await batchesOf(bundle, 1))] }
  } finally {
    await bundle.close()
  }
}

describe('a bundle', () => {
  it('round-trips contents, records and codecs', async () => {
    const schemas = [{ id: 4, type: 'JSON' as const, schema: '{\n  "from": 1,\n  "to": 2\n}', references: [], versions: [] }]
    const { batches, contents } = await readAll(await writeBundle(pathOf('whole.bundle'), { topics, schemas }, written))
    expect(contents).toEqual(contentsOf({ topics, schemas }))
    expect(batches.map(seen)).toEqual([...inEveryCodec, batchAt(7, ['seven'])].map(seen))
  })

  it('round-trips records so diverse that zstd splits them into small blocks', async () => {
    const noise = (seed: number) => createHash('shake256', { outputLength: 15_000 }).update(String(seed)).digest()
    const values = Array.from({ length: 40 }, (_, index) => noise(index).toString(index % 2 === 0 ? 'hex' : 'latin1'))
    const batch = batchAt(100, values)
    const path = await writeBundle(pathOf('mixed.bundle'), { topics: [topicOf('orders', [[100, 140]])] }, [
      ['orders', 0, [batch]],
    ])
    expect((await readAll(path)).batches.map(it => it.length)).toEqual([batch.length])
  })

  it('keeps a batch that cannot be decompressed', async () => {
    const poison = batchAt(100, ['one'], { compression: 'gzip' }).fill(1, batchHeaderBytes)
    stampCrc(poison, 0, codecs.crc32c)
    const { batches } = await readAll(await writeBundle(pathOf('poison.bundle'), { topics }, [['orders', 0, [poison]]]))
    expect(batches.map(batch => [...batch.subarray(16)])).toEqual([[...poison.subarray(16)]])
  })

  it('is hardly larger than its records in one zstd frame, whatever codec they had', async () => {
    const order = (id: number) => JSON.stringify({ id: (id * 7_919) % 100_003, customer: `C-${id % 500}`, city: 'Leeds' })
    const batchesWith = (compression: 'lz4' | 'none') =>
      Array.from({ length: 100 }, (_, at) =>
        batchAt(
          50 * at,
          Array.from({ length: 50 }, (_it, index) => order(50 * at + index)),
          { compression },
        ),
      )
    const path = await writeBundle(pathOf('small.bundle'), { topics }, [['orders', 0, batchesWith('lz4')]])
    expect(statSync(path).size).toBeLessThan(1.1 * codecs.compression.compress('zstd', Buffer.concat(batchesWith('none'))).length)
  })

  it('leaves no file when it is abandoned, and keeps an older one intact', async () => {
    writeFileSync(pathOf('older.bundle'), 'older')
    const writer = await createBundleWriter(pathOf('older.bundle'))
    await writer.write('orders', 0, inEveryCodec)
    await writer.abandon()
    expect(readdirSync(folder).filter(name => name.startsWith('older'))).toEqual(['older.bundle'])
    expect(readFileSync(pathOf('older.bundle'), 'utf8')).toBe('older')
  })

  it('is detected by its magic bytes after it was renamed', async () => {
    writeFileSync(pathOf('text.zip'), 'no archive')
    const paths = [await writeBundle(pathOf('renamed.zip'), {}, []), pathOf('text.zip'), folder, pathOf('missing.bundle')]
    expect(paths.map(isBundle)).toEqual([true, false, false, true])
  })

  it('opens even if its records are highly repetitive', async () => {
    const value = Buffer.alloc(1_000_000)
    // Both sizes exceed the 64 MiB up to which any compression ratio is accepted.
    const batches = Array.from({ length: bulk(70, 100) }, (_, at) => batchAt(at, [value.fill(at)]))
    const path = await writeBundle(pathOf('zeros.bundle'), { topics: [topicOf('orders', [[0, batches.length]])] }, [
      ['orders', 0, batches],
    ])
    // The memory of pieces is reused, so each batch must still have its own content.
    const contents = (all: readonly Uint8Array[]) => all.map(it => [it.length, it.at(-1_000)])
    expect(contents((await readAll(path)).batches)).toEqual(contents(batches))
  })
})

async function zipOf(files: Record<string, Uint8Array | object>): Promise<Buffer> {
  const zip = new ZipFile()
  for (const [name, content] of Object.entries(files))
    zip.addBuffer(Buffer.from(content instanceof Uint8Array ? content : JSON.stringify(content)), name)
  zip.end()
  return await buffer(zip.outputStream)
}

describe('a bundle inside another archive', () => {
  const original = async () => readFileSync(await writeBundle(pathOf('original.bundle'), { topics }, written))
  async function unpackedInto(prefix: string, bundle: Buffer): Promise<Record<string, Uint8Array>> {
    const zip = await fromBufferPromise(bundle)
    const files: Record<string, Uint8Array> = {}
    for await (const entry of zip.eachEntry())
      files[prefix + entry.fileName] = await buffer(await zip.openReadStreamPromise(entry))
    return files
  }
  const ofFinder = { '__MACOSX/bug/._contents.json': {}, '__MACOSX/._bug.bundle': {}, 'bug/.DS_Store': {} }
  const tar = Buffer.alloc(1_024).fill('ustar', 257, 262)
  type Pack = (bundle: Buffer) => Promise<Uint8Array>

  it.each<[string, Pack]>([
    ['with its folder', async bundle => zipOf(await unpackedInto('tickets/bug/', bundle))],
    ['with its folder by macOS', async bundle => zipOf({ ...ofFinder, ...(await unpackedInto('bug/', bundle)) })],
    ['in another zip file', bundle => zipOf({ ...ofFinder, 'logs.zip': {}, 'ticket/bug.bundle': bundle })],
    ['renamed in another zip file', bundle => zipOf({ 'notes.txt': {}, 'attachment.zip': bundle })],
    ['with gzip', async bundle => gzipSync(bundle)],
    ['with gzip in a zip file', bundle => zipOf({ 'bug.bundle.gz': gzipSync(bundle) })],
  ])('opens: %s', async (_name, pack) => {
    writeFileSync(pathOf('attachment'), await pack(await original()))
    expect(isBundle(pathOf('attachment'))).toBe(true)
    expect(await readAll(pathOf('attachment'))).toEqual(await readAll(pathOf('original.bundle')))
  })

  it.each<[string, Pack, string]>([
    ['two bundles', bundle => zipOf({ 'a.bundle': bundle, 'b.bundle': bundle }), 'several bundles: "a.bundle" and "b.bundle"'],
    ['two folders', () => zipOf({ 'a/contents.json': {}, 'b/contents.json': {} }), 'several bundles: "a/" and "b/"'],
    ['a tar archive', async () => gzipSync(tar), 'is a tar archive'],
    ['too many layers', async bundle => gzipSync(gzipSync(await zipOf({ 'a.bundle': bundle }))), 'with "a.bundle" in it'],
    ['a cut gzip file', async bundle => gzipSync(bundle).subarray(0, -20), 'its gzip data is cut short'],
    ['a gzip bomb', async () => Buffer.concat(Array(65).fill(gzipSync(Buffer.alloc(1_048_576)))), 'is compressed with gzip'],
  ])('is rejected with a hint on what to unpack: %s', async (_name, pack, sentence) => {
    writeFileSync(pathOf('attachment'), await pack(await original()))
    await expect(readAll(pathOf('attachment'))).rejects.toThrow(sentence)
  })
})

describe('a bad bundle', () => {
  const table = (rest: object) => ({ format: 1, ...contentsOf({ topics }), pieces: [], ...rest })
  const piece = (path: string, bytes: number) => ({ path, topic: 'orders', partition: 0, bytes })
  const zeros = codecs.compression.compress('zstd', new Uint8Array(8_000_000))
  const renamed = async (to: string) =>
    Buffer.from(
      (await zipOf({ 'contents.json': table({}), 'aa/bb/x': {} })).toString('latin1').replaceAll('aa/bb/x', to),
      'latin1',
    )

  it.each<[string, () => Promise<Uint8Array>, string]>([
    ['cut short', async () => (await zipOf({ 'contents.json': table({}) })).subarray(0, -30), 'is cut short'],
    ['empty', async () => new Uint8Array(0), 'is cut short'],
    ['another zip file', () => zipOf({ 'photo.jpg': {} }), 'it has no contents.json'],
    ['newer', () => zipOf({ 'contents.json': { format: 2 } }), 'made by a newer Brokerbench: it has format 2'],
    ['with a path upwards', () => renamed('../../x'), 'a path that leads out of the bundle'],
    ['with an absolute path', () => renamed('/tmp/xx'), 'a path that leads out of the bundle'],
    ['with a path of Windows', () => renamed('..\\..\\x'), 'a path that leads out of the bundle'],
    ['with a path as topic', () => zipOf({ 'contents.json': table({ topics: [topicOf('../x', [[0, 0]])] }) }), 'topics.0.name'],
    ['without a piece', () => zipOf({ 'contents.json': table({ pieces: [piece('a', 9)] }) }), '"a" is missing'],
    [
      'with a piece of no topic',
      () => zipOf({ 'contents.json': table({ topics: [], pieces: [piece('a', 9)] }) }),
      'a partition that it does not list',
    ],
    [
      'that says that it is huge',
      () => zipOf({ 'contents.json': table({ pieces: [piece('a.zst', 200_000_000)] }), 'a.zst': zeros }),
      'times its size',
    ],
    [
      'that is larger than it says',
      () => zipOf({ 'contents.json': table({ pieces: [piece('a.zst', 1_000)] }), 'a.zst': zeros }),
      '"a.zst" cannot be read',
    ],
  ])('is rejected: %s', async (_name, make, sentence) => {
    writeFileSync(pathOf('bad.bundle'), await make())
    await expect(readAll(pathOf('bad.bundle'))).rejects.toThrow(sentence)
  })

  it('is either rejected with a clear error or read intact, whichever byte is changed', async () => {
    const path = await writeBundle(pathOf('changed.bundle'), { topics }, written)
    const whole = readFileSync(path)
    const right = await readAll(path)
    for (let at = 0; at < whole.length; at += 37) {
      writeFileSync(path, whole.with(at, (whole[at] as number) ^ (1 << (at % 8))))
      const read = await readAll(path).catch((error: unknown) => error)
      if (!(read instanceof FailureError)) expect(read, `byte ${at}`).toEqual(right)
    }
  })
})

describe('a staged slice', () => {
  it('round-trips the exact bytes', async () => {
    const writer = createStagingWriter(pathOf('staged'))
    for (const batches of written) await writer.write(...batches)
    await writer.finish(contentsOf({ topics }))
    const slice = await openStaged(pathOf('staged'))
    expect(Buffer.concat(await batchesOf(slice, 0))).toEqual(Buffer.concat(inEveryCodec))
    expect(await batchesOf(slice, 1)).toHaveLength(1)
    await Promise.all([slice.close(), writer.abandon()])
    expect(existsSync(pathOf('staged'))).toBe(false)
  })
})

it('buffers at most 32 MB, however many partitions there are', async () => {
  const megabyte = new Uint8Array(1_048_576)
  let heldMegabytes = 0
  const collector = new PieceCollector(
    async (_topic, _partition, bytes) => void (heldMegabytes -= bytes.length / megabyte.length),
  )
  for (let partition = 0; partition < 40; partition++) {
    heldMegabytes += 1
    await collector.add('orders', partition, [megabyte])
    expect(heldMegabytes).toBe(Math.min(partition + 1, 32))
  }
  await collector.storeAll()
  expect(heldMegabytes).toBe(0)
})

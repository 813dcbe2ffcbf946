import {
  closeSync,
  cpSync,
  ftruncateSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { contract } from '../../src-main/contract/contract.ts'
import type { RecordRow } from '../../src-main/contract/views/records.ts'
import type { ScanItem } from '../../src-main/contract/views/search.ts'
import type { TransferProgress } from '../../src-main/contract/views/transfer.ts'
import { createDirectoryNetwork } from '../../src-main/log-files/directory-network.ts'
import { openDirectoryFiles } from '../../src-main/log-files/opened-directory.ts'
import { LogDirectoryError } from '../../src-main/log-files/log-roots.ts'
import { newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import { scan } from '../../src-main/records/search/scan-loop.ts'
import { exportRecords } from '../../src-main/transfer/export/export.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../helpers/app/workbench-in-process.ts'
import { fillTopic, recordCount } from '../helpers/app/workbench-walk.ts'
import { readTopics } from '../helpers/app/watched-lists.ts'
import { isFailedRead } from '../../src-main/contract/coverage.ts'

const firstMs = 1_700_000_000_000
const topic = 'walk-directory'

/** `brokerbench open DIR`: the files of a broker, without the broker. */
describe('a log directory', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  let workbench: WorkbenchInProcess
  beforeAll(async () => {
    const cluster = await startCluster({
      brokers: 1,
      properties: { 'log.segment.bytes': '16384', 'log.index.interval.bytes': '512' },
    })
    await cluster.broker(1)?.ready
    const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
    const client = createClient({ bootstrap, clientId: 'test' }, nodeEnv())
    await createTopics(client, [{ name: topic, partitions: 3, configs: { 'retention.ms': '-1' } }])
    await fillTopic(bootstrap, topic, 2_048)
    await client.close()
    await cluster.stop(1)
    cpSync(join(cluster.dataFolder, 'broker-1'), folder, { recursive: true })
    await cluster.close()
    workbench = openWorkbenchOn({ kind: 'directory', path: folder })
  })
  afterAll(async () => {
    await workbench?.close()
    rmSync(folder, { recursive: true, force: true })
  })

  it('shows topics, pages, seeks and single records as a cluster does', async () => {
    const { call, connection } = workbench
    const topics = await readTopics(workbench)
    expect(topics.filter(it => !it.internal).map(it => it.name)).toEqual([topic])
    const reading = { connection, topic, partitions: null, isolation: 'read-committed' } as const
    const newest = await call('records.open', { ...reading, start: { kind: 'newest' } })
    expect(newest.recordsAtMost).toBe(recordCount)
    let cut = newest.anchor
    const times: number[] = []
    for (let isAtStart = false; !isAtStart; ) {
      const page = await call('records.page', { session: newest.session, from: cut, direction: 'backward', count: 700 })
      times.unshift(...page.rows.map(row => row.timestampMs))
      cut = page.start
      isAtStart = page.atStart
    }
    expect(times).toEqual(Array.from({ length: recordCount }, (_, index) => firstMs + index * 1_000))
    const seek = await call('records.open', { ...reading, start: { kind: 'time', timestampMs: firstMs + 1_234_000 } })
    const found = await call('records.page', { session: seek.session, from: seek.anchor, direction: 'forward', count: 1 })
    expect(found.rows[0]?.timestampMs).toBe(firstMs + 1_234_000)
    const row = found.rows[0]
    const detail = await call('records.detail', { connection, topic, partition: row?.partition ?? 0, offset: row?.offset ?? 0 })
    expect(detail.value?.text).toContain('rare needle')
  })

  it('shows where a record is stored: the segment, the batch in it, and the index entry that leads there', async () => {
    const { call, connection } = workbench
    const located = async (offset: number) => await call('records.location', { connection, topic, partition: 1, offset })
    let offset = 500
    let { copies, reason } = await located(offset)
    // Near the beginning of a segment no entry leads to the record.
    while (copies[0]?.file?.index.entry === 0) ({ copies, reason } = await located((offset += 10)))
    expect(reason).toBeNull()
    const [copy] = copies
    const file = copy?.file
    if (copy === undefined || file === null || file === undefined) throw new Error('no file')
    expect({ directory: copy.directory, isLeader: copy.isLeader }).toEqual({ directory: folder, isLeader: true })
    expect(file.segment).toMatch(new RegExp(`^${topic}-1/\\d{20}\\.log$`))
    const bytes = readFileSync(join(folder, file.segment))
    expect(bytes.length).toBe(file.segmentBytes)
    expect([Number(bytes.readBigInt64BE(file.position)), bytes.readInt32BE(file.position + 8) + 12]).toEqual([
      file.baseOffset,
      file.sizeBytes,
    ])
    expect(file.baseOffset <= offset && offset <= file.lastOffset).toBe(true)
    const index = readFileSync(join(folder, file.segment.replace('.log', '.index')))
    const at = (file.index.entry - 1) * 8
    const segmentStart = Number(/(\d+)\.log$/.exec(file.segment)?.[1])
    expect([index.readInt32BE(at) + segmentStart, index.readInt32BE(at + 4)]).toEqual([file.index.offset, file.index.position])
    expect(file.index.position).toBeLessThanOrEqual(file.position)
    expect(file.segmentCount).toBeGreaterThan(1)
    const { copies: beyond } = await call('records.location', { connection, topic, partition: 1, offset: 1_000_000 })
    expect(beyond[0]).toMatchObject({ file: null, missing: expect.stringContaining('does not have the record') as string })
  })

  it('is only read: no file changes, and calls that would change one are refused', async () => {
    const { call, connection } = workbench
    const before = filesIn(folder)
    await expect(call('records.produce', { connection, topic, value: { encoding: 'text', text: 'x' } })).rejects.toThrow(
      /read-only/,
    )
    await call('topics.detail', { connection, topic })
    expect(filesIn(folder)).toEqual(before)
  })

  it('skips damaged batches, and reports them in both directions, in scans, exports and the inspector', async () => {
    const damaged = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
    cpSync(folder, damaged, { recursive: true })
    const whole = openDirectoryFiles(folder)
    const change = (partition: number, offset: number, by: (file: number, position: number, size: number) => void) => {
      const found = whole.partition(topic, partition)?.locate(offset)
      if (found === undefined) throw new Error('not there')
      const file = openSync(found.segmentPath.replace(folder, damaged), 'r+')
      by(file, found.position, found.sizeBytes)
      closeSync(file)
      return { partition, offset: found.baseOffset, lastOffset: found.lastOffset }
    }
    const last = (whole.partition(topic, 2)?.endOffset() ?? 0) - 1
    const damagedRanges = [
      change(0, 100, (file, position, size) => writeSync(file, Buffer.from('!'), 0, 1, position + size - 20)),
      change(1, 200, (file, position) => writeSync(file, Buffer.from([0x7f]), 0, 1, position + 8)),
      change(2, last, (file, position, size) => ftruncateSync(file, position + size - 3)),
    ]
    const opened = openWorkbenchOn({ kind: 'directory', path: damaged })
    const { call, connection } = opened
    const rows = { newest: await allRows(opened, 'newest'), oldest: await allRows(opened, 'oldest') }
    for (const all of Object.values(rows)) {
      const marks = all.filter(row => row.damage !== undefined).sort((a, b) => a.partition - b.partition)
      expect(marks.map(row => ({ partition: row.partition, offset: row.offset, lastOffset: row.damage?.lastOffset }))).toEqual(
        damagedRanges,
      )
      const lost = damagedRanges.reduce((sum, { offset, lastOffset }) => sum + lastOffset - offset + 1, 0)
      expect(all).toHaveLength(recordCount - lost + damagedRanges.length)
    }
    const reasons = damagedRanges.map(
      range => rows.newest.find(row => row.partition === range.partition && row.offset === range.offset)?.damage,
    )
    expect(reasons.map(it => it?.reason)).toEqual([
      expect.stringContaining('wrong checksum'),
      expect.stringMatching(/cut off|impossible length/),
      expect.stringContaining('cut off'),
    ])
    expect(reasons[0]?.file).toEqual({
      segment: expect.stringMatching(`^${topic}-0/`) as string,
      position: expect.any(Number) as number,
    })
    const detail = await call('records.detail', { connection, topic, partition: 0, offset: 100 })
    expect(detail).toMatchObject({
      damage: { reason: reasons[0]?.reason },
      value: { decoder: 'hex' },
      batch: { crcValid: false },
    })
    const bytes = await call('records.bytes', {
      connection,
      topic,
      partition: 0,
      offset: 100,
      part: 'value',
      from: 0,
      length: 16,
    })
    expect(bytes).toMatchObject({ totalBytes: detail.batch.sizeBytes })
    await opened.close()
    const env = nodeEnv()
    const network = createDirectoryNetwork(damaged, env)
    const client = createClient({ bootstrap: 'log-directory:9092', clientId: 'test' }, { ...env, network })
    const job = { client, decoding: newDecoding({ topic, key: 'auto', value: 'auto' }), signal: new AbortController().signal }
    const items: (ScanItem | TransferProgress)[] = []
    const emit = (item: ScanItem | TransferProgress) => void items.push(item)
    const path = join(damaged, 'out.jsonl')
    const filter = { kind: 'text', text: 'rare needle' } as const
    await exportRecords({
      ...job,
      request: contract['transfer.export'].input.parse({ connection, topic, format: 'jsonl', path }),
      path,
      emit,
    })
    expect(items.at(-1)).toMatchObject({ records: rows.newest.length - 3, damaged: { batches: 3 }, done: true })
    await scan({ ...job, request: contract['records.scan'].input.parse({ connection, topic, filter }), emit })
    expect(items.at(-1)).toMatchObject({ kind: 'done', reason: 'range-done', matched: 1, damaged: { batches: 3 } })
    await client.close()
    rmSync(damaged, { recursive: true })
  })

  it('is refused in one line where there is none', () => {
    const empty = join(folder, 'empty')
    mkdirSync(empty)
    expect(() => openDirectoryFiles(empty)).toThrow(LogDirectoryError)
    // Such as /etc, where many folders end in a number.
    mkdirSync(join(empty, 'gtk-3'))
    writeFileSync(join(empty, 'gtk-3', 'settings.ini'), '')
    expect(() => openDirectoryFiles(empty)).toThrow(/contains no partitions/)
    expect(() => openDirectoryFiles(join(folder, 'absent'))).toThrow(/does not exist/)
    expect(() => openDirectoryFiles(join(folder, 'meta.properties'))).toThrow(/is not a folder/)
    rmSync(empty, { recursive: true })
  })
})

async function allRows({ call, connection }: WorkbenchInProcess, kind: 'newest' | 'oldest'): Promise<readonly RecordRow[]> {
  const asked = { connection, topic, partitions: null, isolation: 'read-committed', start: { kind } } as const
  const { session, anchor, firstDirection: direction } = await call('records.open', asked)
  const rows: RecordRow[] = []
  for (let from = anchor; ; ) {
    const page = await call('records.page', { session, from, direction, count: 300 })
    expect(page.coverage.gaps.filter(isFailedRead)).toEqual([])
    rows.push(...page.rows)
    if (kind === 'newest' ? page.atStart : page.atEnd) return rows
    from = kind === 'newest' ? page.start : page.end
  }
}

function filesIn(root: string): string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(entry => {
      const path = join(entry.parentPath, entry.name)
      const { size, mtimeMs } = statSync(path)
      return `${path} ${size} ${mtimeMs}`
    })
    .sort()
}

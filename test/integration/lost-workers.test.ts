import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Producer } from '../../broker-core/client/node/index.ts'
import type { RecordRow } from '../../src-main/contract/views/records.ts'
import type { ScanItem, SetTailItem } from '../../src-main/contract/views/search.ts'
import type { TransferProgress } from '../../src-main/contract/views/transfer.ts'
import { buildCrashingWorkers, type CrashingWorkers } from '../helpers/app/crashing-worker.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../helpers/app/workbench-in-process.ts'
import { tailRequest } from '../helpers/app/tail-request.ts'

/** The first byte selects the crashing decoder, the second says how it crashes, the third makes the values differ. */
const hangs = 'c10100'
const fillsMemory = 'c10200'
const aborts = (which: number) => `c103${String(which).padStart(2, '0')}`
const reason = expect.stringContaining('took too much time or memory') as string

describe('a value that crashes its decoder', () => {
  let workers: CrashingWorkers
  let cluster: InProcessCluster
  let workbench: WorkbenchInProcess
  let producer: Producer
  beforeAll(async () => {
    ;[workers, cluster] = await Promise.all([buildCrashingWorkers(), startCluster({ brokers: 1 })])
    await cluster.broker(1)?.ready
    const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
    producer = new Producer({ 'bootstrap.servers': bootstrap })
    workbench = openWorkbenchOn(bootstrap, workers.start)
    await workbench.call('connections.update', { connection: workbench.connection, readOnly: false })
  })
  afterAll(async () => {
    await producer?.close()
    await workbench?.close()
    await cluster?.close()
    workers?.remove()
  })

  /** The workbench checks what it writes, and so would know the crashing values in advance. */
  const put = (topic: string, encoding: 'text' | 'hex', text: string) =>
    producer.send({ topic, value: Buffer.from(text, encoding === 'hex' ? 'hex' : 'utf8'), partition: 0 })
  /** Each crashing value has a harmless one before and after it. */
  const newTopic = async (topic: string, crashing: readonly string[]) => {
    await workbench.call('topics.create', { connection: workbench.connection, topic, partitions: 1 })
    await put(topic, 'text', 'first')
    for (const hex of crashing) {
      await put(topic, 'hex', hex)
      await put(topic, 'text', `behind ${hex}`)
    }
  }
  const shown = (rows: readonly RecordRow[]) => rows.map(({ value }) => [value?.decoder, value?.text, value?.reason])
  const asBytes = (hex: string) => ['hex', hex.replaceAll(/(..)(?!$)/g, '$1 '), reason]
  const asText = (text: string) => ['text', text, expect.anything()]

  it('is shown as bytes, with the reason; the other rows are decoded as usual, and brokers answer meanwhile', async () => {
    const { call, connection } = workbench
    // The first crash only makes the next worker take notes, so it happens twice. An abort is the quickest.
    const crashing = [aborts(0), hangs, fillsMemory]
    await newTopic('pages', crashing)
    const order = {
      connection,
      topic: 'pages',
      partitions: null,
      isolation: 'read-committed',
      start: { kind: 'newest' },
    } as const
    const session = await call('records.open', order)
    let isShown = false
    const page = call('records.page', { session: session.session, from: session.anchor, direction: 'backward' }).finally(
      () => (isShown = true),
    )
    const answered = await put('pages', 'text', 'meanwhile')
    expect([answered.offset, isShown]).toEqual([7, false])
    expect(shown((await page).rows)).toEqual([
      asText('first'),
      ...crashing.flatMap(hex => [asBytes(hex), asText(`behind ${hex}`)]),
    ])
    const detail = await call('records.detail', { connection, topic: 'pages', partition: 0, offset: 3 })
    expect(detail.value).toMatchObject({
      decoder: 'hex',
      reason,
      text: expect.stringContaining('c1 01 00') as string,
      failure: null,
    })
    const chosen = { connection, topic: 'pages', partition: 0, offset: 3, valueDecoder: 'int32' } as const
    expect((await call('records.detail', chosen)).value?.failure).toBe('int32 has 4 bytes, not 3')
  })

  it('can be produced, and is written once', async () => {
    const { call, connection } = workbench
    await newTopic('written', [])
    const value = { encoding: 'hex', text: aborts(5) } as const
    expect(await call('records.produce', { connection, topic: 'written', value })).toMatchObject({ offset: 1 })
  })

  it('does not end a live view', async () => {
    const { stream, connection } = workbench
    await newTopic('live', [])
    const abort = new AbortController()
    const rows: RecordRow[] = []
    let readyCount = 0
    const take = async (item: SetTailItem) => {
      // Each new worker reports that it is ready.
      if (item.kind === 'ready' && readyCount++ === 0)
        for (const hex of [aborts(1), aborts(2)]) await put('live', 'hex', hex).then(() => put('live', 'text', `behind ${hex}`))
      if (item.kind === 'rows') rows.push(...item.rows)
      if (rows.length >= 4) abort.abort()
      return item.kind === 'rows' ? item.seenTotal : 0
    }
    let seenTotal = 0
    const tail = async () => {
      for await (const item of stream('topicSet.tail', tailRequest({ connection, topic: 'live' }), abort.signal))
        seenTotal = await take(item)
    }
    await tail().catch(() => undefined)
    expect(shown(rows)).toEqual([aborts(1), aborts(2)].flatMap(hex => [asBytes(hex), asText(`behind ${hex}`)]))
    expect(seenTotal).toBe(4)
  })

  it('does not end a scan, and an export contains its bytes', async () => {
    const { stream, connection, folder } = workbench
    const crashing = [aborts(3), aborts(4)]
    await newTopic('read', crashing)
    const { signal } = new AbortController()
    const items: ScanItem[] = []
    const filter = { kind: 'text', text: 'behind', in: 'value' } as const
    for await (const item of stream('records.scan', { connection, topic: 'read', filter }, signal)) items.push(item)
    expect(items.at(-1)).toMatchObject({
      kind: 'done',
      reason: 'range-done',
      scanned: 5,
      matched: 2,
      undecodable: 2,
      firstProblem: reason,
    })
    expect(shown(items.flatMap(item => (item.kind === 'hits' ? item.rows : [])))).toEqual(
      crashing.map(hex => asText(`behind ${hex}`)),
    )

    const path = join(folder, 'read.jsonl')
    const progressItems: TransferProgress[] = []
    const order = { connection, topic: 'read', path, format: 'jsonl', filter: null } as const
    for await (const progress of stream('transfer.export', order, signal)) progressItems.push(progress)
    expect(progressItems.at(-1)).toMatchObject({ done: true, records: 5 })
    const values = readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map(line => (JSON.parse(line) as { value: unknown }).value)
    const base64 = (hex: string) => ({ $base64: Buffer.from(hex, 'hex').toString('base64') })
    expect(values).toEqual(['first', ...crashing.flatMap(hex => [base64(hex), `behind ${hex}`])])
  })
})

import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { runCli } from '../app/run-cli.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../app/workbench-in-process.ts'

/** By default, a client may exceed its quota for ten seconds. */
export const shortQuotaWindow = { 'quota.window.num': '2' }

const topic = 'throttled'
const records = 100

async function lastOf<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  let last: T | undefined
  for await (const item of items) last = item
  return last
}

async function readAllPages({ connection, call }: WorkbenchInProcess): Promise<readonly (string | undefined)[]> {
  const reading = { connection, topic, partitions: null, start: { kind: 'oldest' }, isolation: 'read-uncommitted' } as const
  const { session, anchor } = await call('records.open', reading)
  const values: (string | undefined)[] = []
  for (let from = anchor; ; ) {
    const { rows, end, atEnd, coverage } = await call('records.page', { session, from, direction: 'forward' })
    values.push(...rows.map(row => row.value?.text?.slice(0, 5)))
    // A page names a partition that stays throttled for seconds, instead of waiting for it.
    if (atEnd && coverage.gaps.length === 0) return values
    from = end
  }
}

/** Three readers share a quota, so that each is throttled repeatedly. The broker needs `shortQuotaWindow`. */
export async function expectCompleteReadsUnderQuota(bootstrap: string): Promise<void> {
  const run = async (words: readonly string[], input?: string) =>
    expect(await runCli([...words, '--bootstrap-server', bootstrap], input)).toMatchObject({ status: 0 })
  await run(['topics', '--create', '--topic', topic, '--partitions', '1'])
  await run(['console-producer', '--topic', topic], `${'order '.repeat(1_500)}\n`.repeat(records))
  await run(['configs', '--alter', '--entity-type', 'users', '--entity-default', '--add-config', 'consumer_byte_rate=500000'])
  const workbench = openWorkbenchOn(bootstrap)
  onTestFinished(() => workbench.close())
  const { connection, folder, stream } = workbench
  const { signal } = new AbortController()
  const target = { kind: 'bundle', path: join(folder, 'throttled.bundle') } as const
  const [search, slice, values] = await Promise.all([
    lastOf(stream('records.scan', { connection, topic, filter: { kind: 'text', text: 'order' } }, signal)),
    lastOf(stream('slices.take', { connection, topics: [topic], target }, signal)),
    readAllPages(workbench),
  ])
  expect(search).toMatchObject({ reason: 'range-done', matched: records })
  expect(slice).toMatchObject({ phase: 'done', records })
  expect(values).toEqual(Array.from({ length: records }, () => 'order'))
}

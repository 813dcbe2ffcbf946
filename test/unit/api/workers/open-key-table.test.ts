import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { type OpenKeyTable, openKeyTable } from '../../../../src-main/api/workers/open-key-table.ts'
import type { WorkerPort } from '../../../../src-main/api/workers/worker-link.ts'
import { WorkerLost } from '../../../../src-main/api/workers/worker-watch.ts'
import { deferred } from '../../../../src-main/base/scheduling/async.ts'
import { contract } from '../../../../src-main/contract/contract.ts'

const request = contract['keys.page'].input.parse({ table: 'table', from: 0, count: 10 })
const signal = new AbortController().signal

const createWorker = (call: (name: string, input: { table: string }) => Promise<unknown>) => ({ call }) as unknown as WorkerPort
const createHealthyWorker = () => createWorker((_name, { table }) => Promise.resolve({ servedFrom: table }))

/** Returns a ready table, and a page request that is pending until `crash` is called. */
async function requestPageFromDoomedWorker() {
  const table = openKeyTable()
  const response = deferred<never>()
  table.setWorker(createWorker(() => response.promise))
  table.markReady('first')
  const page = table.page(request, signal)
  await setImmediate()
  return { table, page, crash: () => response.reject(new WorkerLost('crashed', false)) }
}

const steps = {
  crash: (_table: OpenKeyTable, crash: () => void) => crash(),
  replace: (table: OpenKeyTable) => table.setWorker(createHealthyWorker()),
  ready: (table: OpenKeyTable) => table.markReady('second'),
}

describe('a page of a key table whose worker crashes', () => {
  it.each<(keyof typeof steps)[]>([
    ['crash', 'replace', 'ready'],
    ['replace', 'crash', 'ready'],
    ['replace', 'ready', 'crash'],
    ['crash', 'replace', 'replace', 'ready'],
  ])('is served by the replacement after %s, %s, %s', async (...order) => {
    const { table, page, crash } = await requestPageFromDoomedWorker()
    for (const step of order) {
      steps[step](table, crash)
      await setImmediate()
    }
    expect(await page).toEqual({ servedFrom: 'second' })
  })

  it('fails if the table is closed before there is a replacement', async () => {
    const { table, page, crash } = await requestPageFromDoomedWorker()
    crash()
    table.close(new Error('closed'))
    await expect(page).rejects.toThrow()
  })
})

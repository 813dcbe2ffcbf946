import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { decodePartitionLags, decodePartitionList } from '../../../../src-main/sampling/lag-history/series-codec.ts'
import { withTotalLags, createHistoryFolder, type TestStore } from '../../../helpers/data/lag-history.ts'

const period = { fromMs: Date.parse('2026-11-17T00:00:00Z'), toMs: Date.parse('2026-11-21T13:00:00Z'), max: 5_000 }

/** The release's own code wrote the files, and read `results` from them. */
async function openReleased(version: string) {
  const fixture = fileURLToPath(new URL(`../../../fixtures/lag-history/${version}`, import.meta.url))
  const { open, folder, problems } = createHistoryFolder()
  cpSync(fixture, folder, { recursive: true })
  const store = await open(period.toMs)
  await store.settled()
  return { store, problems, results: JSON.parse(readFileSync(join(fixture, 'results.json'), 'utf8')) as object }
}

async function readRebuilt(store: TestStore) {
  return (await store.readRebuilt('billing', period)).map(stretch => ({
    ...stretch,
    samples: stretch.samples.map(({ partitions, ...totals }) => ({
      ...totals,
      partitions: partitions && {
        list: decodePartitionList(partitions.list),
        lags: decodePartitionLags(partitions.lags, 2).join(),
      },
    })),
  }))
}

// It has peaks, samples and a journal, with stalls, gaps and unknown lags.
it('reads from the lag history of 0.4.0 what that release read', async () => {
  const { store, problems, results } = await openReleased('0.4.0')
  expect(
    withTotalLags({
      histories: [await store.read('billing', period), await store.read('idle', period)],
      total: await store.total(null, period),
      stalls: await store.stalls('billing', period),
    }),
  ).toMatchObject(results)
  expect(problems).toEqual([])
})

it('reads the rebuilt lag and the lower bounds of time lag that 0.5.0 stored', async () => {
  const { store, problems, results } = await openReleased('0.5.0')
  const rebuilt = await readRebuilt(store)
  // That release called rebuilt lag exact, or a lower bound.
  const released = results as { history: object; rebuilt: { samples: { lag: { kind: string; isPartial?: boolean } }[] }[] }
  for (const { lag } of released.rebuilt.flatMap(it => it.samples))
    Object.assign(lag, { kind: 'estimated' }, lag.kind === 'at-least' && { isPartial: true })
  expect(withTotalLags({ history: await store.read('billing', period), rebuilt })).toMatchObject(released)
  expect(problems).toEqual([])
})

it('reads the estimates, commit activity, possible stalls and skips that 0.6.0 rebuilt', async () => {
  const { store, problems, results } = await openReleased('0.6.0')
  expect({ rebuilt: await readRebuilt(store) }).toMatchObject(results)
  expect(problems).toEqual([])
})

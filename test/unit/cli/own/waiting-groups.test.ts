import { expect, it } from 'vitest'
import { refused } from '../../../../src-main/base/failures.ts'
import { type DiagnosisSources, listWaitingGroups } from '../../../../src-main/cli/own/lag/group-diagnoses.ts'
import type { GroupTopicLag } from '../../../../src-main/cli/own/lag/topic-lags.ts'

const rows = [{ group: 'billing', topic: 'payments', partitions: 1 }] as GroupTopicLag[]
const waiting = [{ group: 'billing' }]

const createSources = (callApp: () => Promise<unknown>) =>
  ({
    source: {},
    runningApp: { connection: 'local', call: callApp },
    isClusterOpen: () => true,
    openCluster: async () => ({ call: async () => waiting }),
    signal: new AbortController().signal,
  }) as unknown as DiagnosisSources

it('lag trusts an app that lists no waiting group', async () => {
  const sources = createSources(async () => [])
  expect(await listWaitingGroups(rows, true, sources)).toEqual([])
})

it('lag finds waiting groups with its own sampler behind a proxy, which lacks the call', async () => {
  const sources = createSources(() => Promise.reject(refused('unknown call', undefined, 'UNSUPPORTED_CALL')))
  expect(await listWaitingGroups(rows, true, sources)).toEqual(waiting)
})

it('lag reports any other failure of the app', async () => {
  const sources = createSources(() => Promise.reject(refused('damaged')))
  await expect(listWaitingGroups(rows, true, sources)).rejects.toThrow('damaged')
})

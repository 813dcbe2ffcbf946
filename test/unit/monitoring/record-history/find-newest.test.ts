import { expect, it, onTestFinished } from 'vitest'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { searchCalls } from '../../../../src-main/contract/calls/search.ts'
import { fullCoverage } from '../../../../src-main/contract/coverage.ts'
import { noExplanation } from '../../../../src-main/shared/query/explanation.ts'
import type { ScanItem } from '../../../../src-main/contract/views/search.ts'
import { findMatchesUpToNow, type SearchSources } from '../../../../src-main/monitoring/record-history/find-newest.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

const request = searchCalls['records.explain'].input.parse({ connection: 'local', topic: 't', record: { kind: 'key', key: 'k' } })

/** The partition ends at offset 10 at first, and grows by up to 10 during each scan. `offsets` are the matches that a scan still finds. */
const createScan = (offsets: readonly number[], log: ScriptedLog): SearchSources['scan'] =>
  async function* ({ ranges }) {
    const range = ranges?.[0] ?? { partition: 0, fromOffset: 0, toOffset: 10 }
    log.endOffset = Math.min(range.toOffset + 10, Math.max(...offsets) + 1)
    const rows = offsets.filter(it => range.fromOffset <= it && it < range.toOffset).map(offset => ({ offset }))
    const done = { kind: 'done', reason: 'range-done', coverage: fullCoverage, explanation: noExplanation, partitions: [range] }
    yield* [{ kind: 'hits', rows }, done] as unknown as ScanItem[]
  }

it.each<[string, number[], number[], boolean, boolean?]>([
  ['compaction has replaced the newest match', [10, 3], [10, 3], false],
  ['compaction has replaced the only match', [12], [12], false],
  ['compaction has replaced it again during the second search', [25], [25], false],
  ['the topic keeps growing without one', [1_000], [], false],
  ['nothing was appended', [9], [9], false],
  ['both searches together exceed the limit', [11, 10, 3], [11, 10], true],
  ['the broker does not support DescribeConfigs', [12], [12], false, false],
])('finds the newest matches if %s', async (_, offsets, expected, hasMore, describesConfigs = true) => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const log = new ScriptedLog()
  log.serve(cluster)
  // A topic whose cleanup policy cannot be read counts as compacted.
  const denied = { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'), errorMessage: null, configs: [] }
  cluster.answer(describeConfigs, ({ resources }) => ({
    throttleTimeMs: 0,
    results: resources.map(({ resourceType, resourceName }) => ({ resourceType, resourceName, ...denied })),
  }))
  if (!describesConfigs) cluster.versions.set('DescribeConfigs', null)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const sources = { client, signal: new AbortController().signal, nowMs: () => 0, scan: createScan(offsets, log) }
  const found = await findMatchesUpToNow(request, sources, { filter: { kind: 'key', text: 'k' }, hitsMax: 2 })
  expect([found.rows.map(it => it.offset), found.hasMore]).toEqual([expected, hasMore])
})

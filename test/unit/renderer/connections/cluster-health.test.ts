import { expect, it } from 'vitest'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { ConnectionView } from '../../../../src-main/contract/views/app.ts'
import type { ClusterFigures } from '../../../../src-main/contract/views/cluster.ts'
import { buildClusterRow, summarizeHealth } from '../../../../src-renderer/features/connections/cluster-health.ts'

const view = (name: string) => ({ id: name, name, kind: 'foreign' }) as ConnectionView
const health = { underReplicated: 0, underMinIsr: 0, offline: 0, notPreferred: 0 }
const responding = (name: string, more: Partial<ClusterFigures> = {}) =>
  buildClusterRow(view(name), {
    connection: name,
    failure: null,
    figures: {
      brokersUp: 3,
      brokersTotal: 3,
      topicCount: 1,
      health,
      sampled: null,
      brief: { tone: 'good', text: 'All good' },
      ...more,
    },
  })
const failing = (name: string, more: Partial<Failure> = {}) =>
  buildClusterRow(view(name), {
    connection: name,
    figures: null,
    failure: { code: 'UNREACHABLE', message: 'refuses connections', ...more },
  })

const oneDown = { brief: { tone: 'warn', text: '2 of 3 brokers' } } as const

it.each([
  [[responding('A'), responding('B')], '2 clusters are reachable. All replicas are in sync.'],
  [[responding('A'), buildClusterRow(view('B'), undefined)], 'A is reachable. 1 has not responded yet.'],
  [[responding('A', { brief: { tone: 'good', text: '', seesNothing: true } })], 'A is reachable.'],
  [[responding('A', oneDown)], 'A needs attention: 2 of 3 brokers.'],
  [[responding('A', oneDown), failing('B')], 'B cannot be reached. 1\u00a0other cluster also needs attention.'],
  [[failing('B', { kafkaError: 'SASL_AUTHENTICATION_FAILED' })], 'Authentication to B failed.'],
])('reports the most severe state across all clusters: %#', (rows, text) => {
  const sentence = summarizeHealth(rows)
  expect(`${sentence?.main} ${sentence?.rest}`.trim()).toBe(text)
})

it('says that a cluster is waiting for the keychain, and counts it as pending', () => {
  const row = buildClusterRow({ ...view('B'), keychain: 'waiting' }, undefined)
  expect(row.text).toBe('Waiting for the keychain…')
  expect(summarizeHealth([responding('A'), row])?.rest).toBe('1 has not responded yet.')
})

import { describe, expect, it } from 'vitest'
import type { BrokerView, ClusterOverview } from '../../../../src-main/contract/views/cluster.ts'
import type { LocalBrokerView, LocalClusterView } from '../../../../src-main/contract/views/local-cluster.ts'
import {
  formatBrokerAddress,
  buildBrokerRows,
  formatDelay,
  rememberAddresses,
} from '../../../../src-renderer/features/overview/broker-rows.ts'

const reported = (brokerId: number, patch: Partial<BrokerView> = {}): BrokerView => ({
  brokerId,
  host: '127.0.0.1',
  port: 9091 + brokerId,
  rack: null,
  up: true,
  isController: false,
  leaderCount: 2,
  replicaCount: 6,
  inSyncCount: 6,
  logBytes: 100,
  volumeTotalBytes: null,
  volumeFreeBytes: null,
  failedDirectories: [],
  software: null,
  ...patch,
})
const overviewOf = (brokers: readonly BrokerView[]): ClusterOverview => ({
  connection: 'local',
  asOfMs: 0,
  clusterId: null,
  controllerId: 2,
  bootstrap: '',
  brokers,
  quorum: {
    leaderId: 2,
    leaderEpoch: 1,
    highWatermark: 9,
    voters: [1, 2].map(nodeId => ({ nodeId, logEndOffset: 9, lag: 0, lastCaughtUpAtMs: null })),
    observers: [{ nodeId: 3, logEndOffset: 9, lag: 0, lastCaughtUpAtMs: null }],
  },
  health: { underReplicated: 0, underMinIsr: 0, offline: 0, notPreferred: 0 },
  topicCount: 0,
  internalTopicCount: 0,
  partitionCount: 0,
  missing: [],
})
const host = (brokerId: number, patch: Partial<LocalBrokerView> = {}): LocalBrokerView => ({
  brokerId,
  host: '127.0.0.1',
  port: 9091 + brokerId,
  isVoter: true,
  state: 'running',
  startedAtMs: 1,
  failure: null,
  eventLoopDelayMs: 0.5,
  recovery: null,
  uncleanable: [],
  ...patch,
})
const localOf = (brokers: readonly LocalBrokerView[]): LocalClusterView => ({
  state: 'running',
  bootstrap: '',
  dataDirectory: '',
  brokers,
  readyAfterMs: null,
  hasOtherClients: false,
  failure: null,
})
const none = { rates: [], addresses: new Map<number, string>() }

describe('broker rows', () => {
  it('include brokers from the metadata and from the local cluster, ordered by id', () => {
    const rows = buildBrokerRows({
      ...none,
      overview: overviewOf([reported(3), reported(1)]),
      local: localOf([host(4), host(1)]),
    })
    expect(rows.map(row => row.brokerId)).toEqual([1, 3, 4])
    expect(rows.map(row => row.local !== null)).toEqual([true, false, true])
  })

  it('show the roles in the quorum', () => {
    const rows = buildBrokerRows({
      ...none,
      overview: overviewOf([reported(1), reported(2), reported(3), reported(4)]),
      local: undefined,
    })
    expect(rows.map(row => row.roles)).toEqual([['voter'], ['controller', 'voter'], ['observer'], []])
  })

  it.each([
    ['running and served', reported(1), host(1), 'running', 'good'],
    ['running, and the controller does not count on it', reported(1, { up: false }), host(1), 'fenced', 'warn'],
    ['killed, and not noticed yet', reported(1), host(1, { state: 'stopped', wasKilled: true }), 'killed', 'bad'],
    ['stopped', reported(1, { up: false }), host(1, { state: 'stopped' }), 'stopped', 'bad'],
    ['starting', reported(1, { up: false }), host(1, { state: 'starting' }), 'starting', 'info'],
    ['of others and served', reported(1), undefined, 'up', 'good'],
    ['of others and gone', reported(1, { up: false, host: '', port: -1 }), undefined, 'down', 'bad'],
  ] as const)('%s', (_case, broker, own, word, tone) => {
    const local = own === undefined ? undefined : localOf([own])
    expect(buildBrokerRows({ ...none, overview: overviewOf([broker]), local })[0]?.state).toMatchObject({ word, tone })
  })

  it('explain why a broker failed', () => {
    const local = localOf([host(1, { state: 'failed', failure: 'disk full' })])
    expect(buildBrokerRows({ ...none, overview: undefined, local })[0]?.state).toEqual({
      word: 'failed',
      tone: 'bad',
      reason: 'disk full',
    })
  })

  it('show no controller role and no rate for a stopped broker', () => {
    const rates = [{ brokerId: 2, recordsInPerSecond: 9, bytesInPerSecond: 9 }]
    const gone = { ...none, rates, overview: overviewOf([reported(2)]), local: localOf([host(2, { state: 'stopped' })]) }
    expect(buildBrokerRows(gone)[0]).toMatchObject({ roles: ['voter'], recordsInPerSecond: null, bytesInPerSecond: null })
    expect(buildBrokerRows({ ...gone, local: localOf([host(2)]) })[0]).toMatchObject({ recordsInPerSecond: 9 })
  })

  it('keep the address of a broker that is down', () => {
    const known = rememberAddresses(new Map(), [reported(1)])
    const overview = overviewOf([reported(1, { up: false, host: '', port: -1 })])
    expect(buildBrokerRows({ rates: [], addresses: known, overview, local: undefined })[0]?.address).toBe('127.0.0.1:9092')
    expect(rememberAddresses(known, overview.brokers)).toBe(known)
  })

  it('put IPv6 addresses in brackets', () => {
    expect(formatBrokerAddress({ host: '::1', port: 9092 })).toBe('[::1]:9092')
  })

  it('DISK-31, DISK-38: show a recovery in progress and failed directories', () => {
    const recovery = { doneBytes: 35, totalBytes: 100, partition: 'p-0' }
    const own = localOf([host(1, { state: 'starting', recovery }), host(2)])
    const rows = buildBrokerRows({
      overview: overviewOf([reported(1), reported(2, { failedDirectories: ['/data/b'] })]),
      local: own,
      rates: [],
      addresses: new Map(),
    })
    expect(rows.map(row => [row.state.word, row.state.tone])).toEqual([
      ['starting 35%', 'info'],
      ['disk failed', 'bad'],
    ])
    expect(rows[1]?.state.reason).toBe('offline: /data/b')
  })
})

it('keeps delays short enough for their column', () => {
  const texts = [0, 0.04, 3.25, 99.94, 99.96, 123.8, 999.4, 1_234, null].map(formatDelay)
  expect(texts).toEqual(['0.0 ms', '0.0 ms', '3.3 ms', '99.9 ms', '100 ms', '124 ms', '999 ms', '1.2 s', '—'])
})

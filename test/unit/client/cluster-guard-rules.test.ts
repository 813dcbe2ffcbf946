import { describe, expect, it, vi } from 'vitest'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { ClusterGuard, findClusterReplacedError } from '../../../broker-core/client/connections/cluster-guard.ts'
import { clusterIdOf } from '../../../broker-core/client/connections/cluster-id.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api } from '../../../broker-core/kafka/protocol/api.ts'
import { type ClusterPin, createInMemoryClusterPin, pinSnapshot, remotePin } from '../../../broker-core/kafka/wire/cluster-pin.ts'
import type { OutboundConnection } from '../../../broker-core/kafka/wire/outbound-connection.ts'

function createConnection(versions: Readonly<Record<string, number>>, response: object): OutboundConnection {
  const connection = {
    negotiatedVersion: (api: Api) => versions[api.name],
    call: async () => ({ errorCode: 0, ...response }),
    close() {},
  }
  return connection as unknown as OutboundConnection
}

const toEndpoint = (host: string) => ({ host, port: 9092 })

/** A guard without sockets. `clusterIds` holds the cluster of each reachable host; `first` and `second` are the bootstrap hosts. */
function createGuard(clusterIds: Record<string, string>, pin: ClusterPin = createInMemoryClusterPin('')) {
  const time = { nowMs: 5_000 }
  const onReplaced = vi.fn<() => void>()
  const guard = new ClusterGuard(
    { bootstrap: ['first', 'second'].map(toEndpoint), pin, sasl: undefined },
    {
      clock: { monotonicMs: () => time.nowMs },
      onReplaced,
      async open({ host }) {
        if (clusterIds[host] === undefined) throw new Error('unreachable')
        return createConnection({ Metadata: 12 }, { clusterId: clusterIds[host] })
      },
    },
  )
  const connect = (host: string) => guard.connect(toEndpoint(host)).then(() => 'connected', classify)
  return { guard, connect, time, onReplaced }
}

function classify(error: unknown): string {
  if (findClusterReplacedError(error) !== undefined) return 'replaced'
  return error instanceof KafkaClientError ? 'other cluster' : (error as Error).message
}

describe('ClusterGuard', () => {
  it.each([
    [[], 'first', 'replaced'],
    [[], 'advertised', 'other cluster'],
    [['first'], 'first', 'replaced'],
    [['first'], 'second', 'other cluster'],
    [['first', 'second'], 'second', 'replaced'],
    [['first', 'advertised'], 'advertised', 'other cluster'],
    [['advertised'], 'second', 'replaced'],
  ])('after connecting to %j, reports a different id at %s as: %s', async (earlierHosts, host, expected) => {
    const clusterIds = { first: 'own', second: 'own', advertised: 'own' }
    const { connect } = createGuard(clusterIds, createInMemoryClusterPin('', 'own'))
    for (const earlier of earlierHosts) expect(await connect(earlier)).toBe('connected')
    Object.assign(clusterIds, { [host]: 'different' })
    expect(await connect(host)).toBe(expected)
  })

  it('lists each bootstrap address that has confirmed the id once', async () => {
    const { guard, connect } = createGuard({ first: 'own', advertised: 'own' })
    for (const host of ['first', 'advertised', 'first']) await connect(host)
    expect(guard.identity()).toEqual({ id: 'own', givenBy: [toEndpoint('first')] })
  })

  it.each([
    [999, 'own', 'other cluster', true],
    [1_000, 'own', 'connected', false],
    [1_000, 'different', 'other cluster', true],
    [1_000, undefined, 'unreachable', false],
  ])('%i ms after a rejection, reports cluster %s as: %s', async (elapsedMs, clusterId, expected, isRejected) => {
    const clusterIds = { advertised: 'different' }
    const { guard, connect, time } = createGuard(clusterIds, createInMemoryClusterPin('', 'own'))
    await connect('advertised')
    Object.assign(clusterIds, { advertised: clusterId })
    time.nowMs += elapsedMs
    expect(await connect('advertised')).toBe(expected)
    expect(guard.ledToOtherCluster(toEndpoint('advertised'))).toBe(isRejected)
  })

  it.each([
    ['new', 'connected', 1],
    ['old', 'replaced', 0],
    [undefined, 'replaced', 0],
  ])('follows a moving pin from old to %s: %s', async (pinnedId, expected, replacements) => {
    const expectedId = vi.fn<ClusterPin['expectedId']>(() => 'old')
    const { connect, onReplaced } = createGuard(
      { first: 'new' },
      { ...createInMemoryClusterPin(''), expectedId, movesClients: true },
    )
    expect(await connect('first')).toBe('replaced')
    expectedId.mockReturnValue(pinnedId)
    expect(await connect('first')).toBe(expected)
    expect(onReplaced).toHaveBeenCalledTimes(replacements)
  })
})

describe('clusterIdOf', () => {
  it.each([
    [{ Metadata: 1 }, null],
    [{ Metadata: 2 }, 'own'],
    [{}, null],
    [{ DescribeCluster: 0 }, null],
    [{ DescribeCluster: 1 }, 'own'],
  ])('with the versions %j returns %s', async (versions, expected) => {
    expect(await clusterIdOf(createConnection(versions, { clusterId: 'own' }))).toBe(expected)
  })

  it('does not mistake an error response for a cluster without an id', async () => {
    const connection = createConnection({ Metadata: 13 }, { errorCode: errorCode('REBOOTSTRAP_REQUIRED'), clusterId: null })
    await expect(clusterIdOf(connection)).rejects.toThrow('REBOOTSTRAP_REQUIRED')
  })
})

describe('remotePin', () => {
  it.each([
    [undefined, 'first', ['first']],
    ['pinned', 'pinned', []],
    [null, null, []],
  ])('of a pin with the id %s stays on %s, and reports %j', (initialId, expected, reported) => {
    const learned: unknown[] = []
    const pin = remotePin(pinSnapshot(createInMemoryClusterPin('', initialId)), id => learned.push(id), null)
    expect([pin.learn('first'), pin.learn('second'), pin.expectedId()]).toEqual([expected, expected, expected])
    expect(learned).toEqual(reported)
  })
})

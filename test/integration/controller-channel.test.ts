import { afterEach, describe, expect, it } from 'vitest'
import { controllerChannel } from '../../broker-core/broker/peers/controller-channel.ts'
import type { OpenListener } from '../../broker-core/broker/cluster/listeners/listeners.ts'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import { allocateProducerIds } from '../../broker-core/kafka/protocol/messages/67-allocate-producer-ids.ts'
import { handler } from '../../broker-core/broker/server/handler.ts'
import { openNode, plainConnector } from '../helpers/clusters/controller-node.ts'
import { steadyEnv, steadyPause } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
const request = { brokerId: 1, brokerEpoch: 1 }

/** A controller node that responds with the result of `answer`. */
async function startNode(
  answer: (count: number) => Promise<'NONE' | 'NOT_CONTROLLER'>,
  listenerKind: 'controller' | 'broker' = 'controller',
): Promise<OpenListener & { requestCount(): number }> {
  let count = 0
  const allocating = handler(allocateProducerIds, async () => {
    const error = await answer(++count)
    return { throttleTimeMs: 0, errorCode: errorCode(error), producerIdStart: count, producerIdLen: 1 }
  })
  const listener = await openNode([allocating], env, listenerKind)
  return Object.assign(listener, { requestCount: () => count })
}

describe('the channel to the controller', () => {
  const open: { close(): unknown }[] = []
  afterEach(async () => {
    for (const one of open.splice(0)) await one.close()
  })

  /** A channel to the nodes 1, 2, …; `leader` returns the id of the leader. */
  function channelTo(
    nodes: readonly OpenListener[],
    leader: () => number | undefined,
    endpointsOfNode: (id: number) => readonly (OpenListener | undefined)[] = id => [nodes[id - 1]],
  ) {
    const channel = controllerChannel({
      nodeId: 9,
      raft: {
        leaderAndEpoch: () => ({ leaderId: leader(), epoch: 1 }),
        endpointsOf: (id: number) => endpointsOfNode(id).map(node => ({ host: '127.0.0.1', port: node?.port ?? 0 })),
      },
      env,
      requestTimeoutMs: 200,
      connect: plainConnector(env),
    })
    open.push(channel, ...nodes)
    return channel
  }

  it('sends one request to a slow controller', async () => {
    const node = await startNode(async () => {
      await steadyPause(700)
      return 'NONE'
    })
    const answer = await channelTo([node], () => 1).send(allocateProducerIds, request)
    expect([answer.producerIdStart, node.requestCount()]).toEqual([1, 1])
  })

  it('repeats the request, at the right node, when a node is not the active controller', async () => {
    const nodes = await Promise.all([startNode(async () => 'NOT_CONTROLLER'), startNode(async () => 'NONE')])
    let lookups = 0
    const answer = await channelTo(nodes, () => (++lookups < 3 ? 1 : 2)).send(allocateProducerIds, request)
    expect(answer.errorCode).toBe(0)
    expect(nodes[1]?.requestCount()).toBe(1)
  })

  it('tries each endpoint of the leader, also when several calls learn at the same time that the first is another node', async () => {
    const nodes = await Promise.all([startNode(async () => 'NOT_CONTROLLER'), startNode(async () => 'NONE')])
    const channel = channelTo(
      nodes,
      () => 1,
      () => nodes,
    )
    const calls = [1, 2].map(() => channel.send(allocateProducerIds, request, { timeoutMs: 5_000 }))
    expect((await Promise.all(calls)).map(answer => answer.errorCode)).toEqual([0, 0])
  })

  it("switches from an endpoint that is no longer the leader's to the new one", async () => {
    const nodes = await Promise.all([startNode(async () => 'NOT_CONTROLLER'), startNode(async () => 'NONE')])
    const [other, leading] = nodes
    let endpoints: readonly OpenListener[] = [other, leading]
    const channel = channelTo(
      [...nodes],
      () => 1,
      () => endpoints,
    )
    const first = channel.send(allocateProducerIds, request, { timeoutMs: 5_000 })
    // The endpoints change while the first request is under way: its endpoint is connected, but no longer in the list.
    endpoints = [leading]
    expect((await first).errorCode).toBe(0)
    expect(leading.requestCount()).toBe(1)
  })

  it('tries another endpoint when the first one now serves clients', async () => {
    const nodes = await Promise.all([startNode(async () => 'NONE', 'broker'), startNode(async () => 'NONE')])
    const answer = await channelTo(
      nodes,
      () => 1,
      () => nodes,
    ).send(allocateProducerIds, request)
    expect([answer.errorCode, nodes.map(node => node.requestCount())]).toEqual([0, [0, 1]])
    await expect(channelTo(nodes, () => 1).send(allocateProducerIds, request)).rejects.toThrow('node 1 does not serve')
  })

  it('switches from a silent node when another one leads', async () => {
    let leader = 1
    const nodes = await Promise.all([startNode(() => new Promise(() => {})), startNode(async () => 'NONE')])
    const answer = channelTo(nodes, () => leader).send(allocateProducerIds, request)
    await steadyPause(100)
    leader = 2
    expect((await answer).errorCode).toBe(0)
  })

  it('gives up at the deadline, with the reason', async () => {
    const node = await startNode(async () => 'NOT_CONTROLLER')
    const channel = channelTo([node], () => undefined)
    await expect(channel.send(allocateProducerIds, request, { timeoutMs: 300 })).rejects.toThrow(
      'no leader of the quorum is known',
    )
    channel.close()
    await expect(channel.send(allocateProducerIds, request)).rejects.toThrow('closed')
  })
})

import { afterEach, describe, expect, it } from 'vitest'
import type { OpenListener } from '../../broker-core/broker/cluster/listeners/listeners.ts'
import { zeroUuid } from '../../broker-core/kafka/base/bytes/uuid.ts'
import { metadataTopic } from '../../broker-core/broker/consensus/ports.ts'
import { raftPeers } from '../../broker-core/broker/peers/raft-peers.ts'
import type { Api } from '../../broker-core/kafka/protocol/api.ts'
import { vote } from '../../broker-core/kafka/protocol/messages/52-vote.ts'
import { fetchSnapshot } from '../../broker-core/kafka/protocol/messages/59-fetch-snapshot.ts'
import { handler } from '../../broker-core/broker/server/handler.ts'
import { openNode, plainConnector } from '../helpers/clusters/controller-node.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
const ballot = { clusterId: null, voterId: 1, topics: [] }
const part = { clusterId: null, replicaId: 9, maxBytes: 1000, topics: [] }

/** A voter that answers everything without an error, and counts the requests. */
async function startVoter(): Promise<OpenListener & { requestCount(): number }> {
  let count = 0
  const answering = (api: Api) =>
    handler(api, async () => {
      count += 1
      return { throttleTimeMs: 0, errorCode: 0, topics: [], nodeEndpoints: [] }
    })
  const listener = await openNode([answering(vote), answering(fetchSnapshot)], env)
  return Object.assign(listener, { requestCount: () => count })
}

describe('the connections to the other voters', () => {
  const open: { close(): unknown }[] = []
  afterEach(async () => {
    for (const one of open.splice(0)) await one.close()
  })

  function peersOf(ports: readonly number[]) {
    const endpointsOf = () => ports.map(port => ({ host: '127.0.0.1', port }))
    const peers = raftPeers({ nodeId: 9, endpointsOf, requestTimeoutMs: 2_000, connect: plainConnector(env) })
    open.push(peers)
    return peers
  }

  it('each connection finds a voter at its second endpoint after several tried the first at the same time', async () => {
    const voter = await startVoter()
    const peers = peersOf([await freePortRun(1), voter.port])
    open.push(voter)
    const both = () => Promise.allSettled([peers.vote(1, ballot), peers.fetchSnapshot(1, part)])
    expect((await both()).map(it => it.status)).toEqual(['rejected', 'rejected'])
    expect((await both()).map(it => it.status)).toEqual(['fulfilled', 'fulfilled'])
  })

  it('connections share which endpoint works', async () => {
    const voter = await startVoter()
    const peers = peersOf([await freePortRun(1), voter.port])
    open.push(voter)
    await expect(peers.vote(1, ballot)).rejects.toThrow('ECONNREFUSED')
    await peers.fetchSnapshot(1, part)
    await peers.vote(1, ballot)
    expect(voter.requestCount()).toBe(2)
  })

  it('KIP-996: a voter without pre-votes does not stop an election', async () => {
    const old = await openNode([handler(vote, async () => vote.response.zero, [0, 1])], env)
    const peers = peersOf([old.port])
    open.push(old)
    const partition = {
      partitionIndex: 0,
      replicaEpoch: 1,
      replicaId: 9,
      replicaDirectoryId: zeroUuid,
      voterDirectoryId: zeroUuid,
      lastOffsetEpoch: 0,
      lastOffset: 0,
    }
    const asking = (preVote: boolean) =>
      peers.vote(1, { ...ballot, topics: [{ topicName: metadataTopic, partitions: [{ ...partition, preVote }] }] })
    await expect(asking(true)).rejects.toMatchObject({ name: 'PeerFailure', kind: 'unsupported' })
    await expect(asking(false)).resolves.toMatchObject({ errorCode: 0 })
  })

  it('switches endpoints once, however many requests learn at the same time that it is another node', async () => {
    const voters = await Promise.all([startVoter(), startVoter()])
    const peers = peersOf(voters.map(voter => voter.port))
    open.push(...voters)
    await Promise.all([peers.vote(1, ballot), peers.vote(1, ballot)])
    peers.misdirected(1)
    peers.misdirected(1)
    await peers.vote(1, ballot)
    expect(voters.map(voter => voter.requestCount())).toEqual([2, 1])
  })
})

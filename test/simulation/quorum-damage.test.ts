import { describe, expect, it } from 'vitest'
import { vote } from '../../broker-core/kafka/protocol/messages/52-vote.ts'
import { zeroUuid } from '../../broker-core/kafka/base/bytes/uuid.ts'
import { bulk } from '../helpers/project/bulk.ts'
import { type QuorumWorld, quorumWorld, type SimNode } from '../helpers/simulation/quorum/quorum-world.ts'
import { storm } from '../helpers/simulation/quorum/storm.ts'
import { part } from '../helpers/simulation/quorum/voter-changes.ts'

const seeds = Number(process.env.QUORUM_SEEDS ?? bulk(2, 30))

async function startQuorum() {
  const world = quorumWorld({ seed: 1, voters: 3 })
  for (const node of world.nodes) world.start(node)
  await world.converge(3_000)
  const leader = world.leader() as SimNode
  const [one, other] = world.nodes.filter(node => node !== leader) as [SimNode, SimNode]
  return { world, leader, one, other }
}

async function restart(world: QuorumWorld, node: SimNode): Promise<void> {
  world.crash(node)
  world.start(node)
  await world.time.run(2_000)
}

async function grantsVote(voter: SimNode, candidate: SimNode, epoch: number): Promise<boolean | undefined> {
  const ids = { partitionIndex: 0, replicaId: candidate.nodeId, replicaDirectoryId: zeroUuid, voterDirectoryId: zeroUuid }
  const partitions = [{ ...ids, replicaEpoch: epoch, lastOffsetEpoch: epoch - 1, lastOffset: 1_000, preVote: false }]
  const topics = [{ topicName: '__cluster_metadata', partitions }]
  const response = await voter.raft.handleVote({ ...vote.request.zero, clusterId: 'sim', voterId: voter.nodeId, topics })
  return response.topics[0]?.partitions[0]?.voteGranted
}

describe('DISK-51: a voter that has lost', () => {
  it('its vote does not vote again in that epoch, however often it restarts', async () => {
    const { world, leader: candidate, one: voter, other: rival } = await startQuorum()
    world.crash(candidate)
    candidate.stored = { epoch: 9, leaderId: -1, voted: { id: candidate.nodeId, directoryId: undefined } }
    expect(await grantsVote(voter, candidate, 9)).toBe(true)
    world.damage(voter, 'vote')
    for (let count = 0; count < 2; count++) {
      await restart(world, voter)
      expect(await grantsVote(voter, rival, 9)).toBe(false)
    }
    await restart(world, voter)
    part(world, [rival.nodeId])
    world.start(candidate)
    expect(await world.time.run(2_000, () => voter.stored !== undefined)).toBe(true)
    expect(voter.stored?.epoch).toBe(9)
    expect(await grantsVote(voter, rival, 9)).toBe(false)
    expect(await grantsVote(voter, rival, 10)).toBe(true)
  })

  it('its vote does not help a deposed leader to commit', async () => {
    const { world, leader, one, other } = await startQuorum()
    world.crash(other)
    expect(await grantsVote(one, other, 9)).toBe(true)
    world.damage(one, 'vote')
    const { highWatermark } = leader.raft
    world.write('late')
    await restart(world, one)
    expect([one.raft.logEndOffset, leader.raft.highWatermark]).toEqual([highWatermark + 1, highWatermark])
  })

  it('its log does not help to elect a leader without the committed records, also after it has fetched a part', async () => {
    const { world, leader, one: voter, other: outdated } = await startQuorum()
    world.crash(outdated)
    for (let count = 0; count < 30; count++) world.write('committed')
    await world.converge(3_000)
    world.damage(voter, 'log')
    // After its restart, the leader does not know the high watermark.
    await restart(world, leader)
    world.start(outdated)
    await world.time.run(3_000, () => world.leader() !== undefined)
    world.crash(outdated)
    world.start(voter)
    expect(await world.time.run(3_000, () => voter.raft.logEndOffset > 0)).toBe(true)
    world.crash(leader)
    world.start(outdated)
    await restart(world, voter)
    expect(world.leader()).toBeUndefined()
    world.start(leader)
    expect(await world.converge(10_000)).toBe(true)
    expect([voter.applied.values.length, voter.lost.hasLostLog]).toEqual([30, false])
    world.invariants.check()
  })

  it(`either or both keeps the invariants under random faults: ${seeds} seeds`, { timeout: 600_000 }, async () => {
    let losses = 0
    for (let seed = 1; seed <= seeds; seed++) {
      const { world } = await storm({ seed, damagesFiles: true, ...(seed % 3 === 2 && { membership: 'formatted' }) })
      losses += world.trace.filter(line => line.includes(' loses ')).length
    }
    expect(losses).toBeGreaterThan(seeds)
  })
})

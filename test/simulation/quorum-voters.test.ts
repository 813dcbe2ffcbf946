import { describe, expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { storm } from '../helpers/simulation/quorum/storm.ts'

const seeds = Number(process.env.QUORUM_SEEDS ?? bulk(8, 24))
/** With fewer than six, it may happen that no controller loses its disk. */
const fewSeeds = Math.max(6, Math.ceil(seeds / 4))
const firstSeed = Number(process.env.QUORUM_FROM ?? 1)

describe('a quorum with changing voters (KIP-853), under random faults', () => {
  it(`keeps its invariants and comes to agreement: ${seeds} seeds from ${firstSeed}`, { timeout: 600_000 }, async () => {
    let committed = 0
    const counts = { add: 0, remove: 0, disks: 0 }
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const { committed: batches, world } = await storm({ seed, changesVoters: true })
      committed += batches
      counts.add += world.trace.filter(line => / add .*: NONE/.test(line)).length
      counts.remove += world.trace.filter(line => / remove .*: NONE/.test(line)).length
      counts.disks += world.trace.filter(line => line.endsWith('gets an empty disk')).length
    }
    if (process.env.MUTANT_LOG !== undefined) console.log(JSON.stringify(counts))
    // A run in which nothing is changed would prove nothing.
    expect(committed / seeds).toBeGreaterThan(20)
    expect(counts.add / seeds).toBeGreaterThan(0.5)
    expect(counts.remove / seeds).toBeGreaterThan(0.5)
    expect(counts.disks / seeds).toBeGreaterThan(0.2)
  })

  it(`controllers join by themselves, also after the loss of their disk: ${fewSeeds} seeds`, {
    timeout: 600_000,
  }, async () => {
    let [added, removed] = [0, 0]
    for (let seed = firstSeed; seed < firstSeed + fewSeeds; seed++) {
      const { world } = await storm({ seed, changesVoters: true, autoJoins: true })
      added += world.trace.filter(line => / asks by itself: add /.test(line)).length
      removed += world.trace.filter(line => / asks by itself: remove /.test(line)).length
    }
    expect(added / fewSeeds).toBeGreaterThan(1)
    expect(removed).toBeGreaterThan(0)
  })

  it(`survives leaders that remove themselves: ${fewSeeds} seeds`, { timeout: 600_000 }, async () => {
    let left = 0
    for (let seed = firstSeed; seed < firstSeed + fewSeeds; seed++) {
      const { world } = await storm({ seed, changesVoters: true, leadersLeave: true })
      left += world.trace.filter(line => / remove .*: NONE/.test(line)).length
    }
    expect(left / fewSeeds).toBeGreaterThan(0.4)
  })

  it('the same seed gives the same trace', async () => {
    const run = () => storm({ seed: 42, changesVoters: true })
    const [one, other] = [await run(), await run()]
    expect(other.world.trace).toEqual(one.world.trace)
  })
})

import { describe, expect, it } from 'vitest'
import { buildMutant } from '../../helpers/simulation/quorum/build-mutant.ts'
import { type Mutant, quorumMutants } from '../../helpers/simulation/quorum/mutants.ts'
import { InvariantBroken } from '../../helpers/simulation/quorum/quorum-invariants.ts'
import { storm, type StormOptions } from '../../helpers/simulation/quorum/storm.ts'
import { joiningMutants, leavingMutants, voterMutants } from '../../helpers/simulation/quorum/voter-mutants.ts'

const seedsMax = Number(process.env.MUTANT_SEEDS ?? 150)

type Profile = Omit<StormOptions, 'seed' | 'code'>

async function expectFound(mutant: Mutant, profile: Profile): Promise<void> {
  const code = await buildMutant(mutant)
  const seeds = new Set([mutant.seed ?? 1, ...Array.from({ length: seedsMax }, (_, index) => index + 1)])
  let found: string | undefined
  for (const seed of seeds) {
    found = await storm({ ...profile, seed, code }).then(
      () => undefined,
      (error: unknown) => (error instanceof InvariantBroken ? error.message : Promise.reject(error)),
    )
    if (found !== undefined) break
  }
  if (process.env.MUTANT_LOG !== undefined) console.log(`${mutant.name} -> ${found}`)
  expect(found).toBeDefined()
}

const named = (mutants: readonly Mutant[]) => mutants.map(mutant => [mutant.name, mutant] as const)

const profiles: readonly (readonly [string, readonly Mutant[], Profile])[] = [
  ['the quorum', quorumMutants, {}],
  ['the changes of voters (KIP-853)', voterMutants, { changesVoters: true }],
  ['leaders that take themselves out (KIP-853)', leavingMutants, { changesVoters: true, leadersLeave: true }],
  ['controllers that join by themselves (KIP-853)', joiningMutants, { changesVoters: true, autoJoins: true }],
]

describe.each(profiles)(`bugs planted in %s are found within ${seedsMax} seeds`, (_, mutants, profile) => {
  it.each(named(mutants))('%s', async (_, mutant) => expectFound(mutant, profile))
})

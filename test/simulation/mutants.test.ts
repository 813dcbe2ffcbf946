import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { mutants } from './mutants.mjs'
import { quorumMutants } from '../helpers/simulation/quorum/mutants.ts'
import { joiningMutants, leavingMutants, voterMutants } from '../helpers/simulation/quorum/voter-mutants.ts'

const projectFolder = new URL('../..', import.meta.url)

/** `npm run simulate:mutants` and `npm run test:full` plant them, and expect the simulation to find each. */
describe('planted bugs', () => {
  it('each still fits the source: the code that it replaces occurs exactly once', () => {
    const ofQuorum = [...quorumMutants, ...voterMutants, ...leavingMutants, ...joiningMutants]
    const inConsensus = ofQuorum.map(mutant => ({ ...mutant, file: `broker-core/broker/consensus/${mutant.file}` }))
    for (const { file, find, name } of [...mutants, ...inConsensus]) {
      const parts = readFileSync(new URL(file, projectFolder), 'utf8').split(find).length - 1
      expect([name, parts]).toEqual([name, 1])
    }
  })
})

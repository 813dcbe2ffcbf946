import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { mutants } from './mutants.mjs'
import { quorumMutants } from './quorum/mutants.ts'
import { joiningMutants, leavingMutants, voterMutants } from './quorum/voter-mutants.ts'

const projectFolder = new URL('../..', import.meta.url)

/** `npm run simulate:mutants` checks all of them, with more seeds. */
const quickOnes = ['readers see the log end', 'duplicates are appended']

describe('planted bugs', () => {
  it('each still fits the source: the code that it replaces occurs exactly once', () => {
    const ofQuorum = [...quorumMutants, ...voterMutants, ...leavingMutants, ...joiningMutants]
    const inConsensus = ofQuorum.map(mutant => ({ ...mutant, file: `broker-core/broker/consensus/${mutant.file}` }))
    for (const { file, find, name } of [...mutants, ...inConsensus]) {
      const parts = readFileSync(new URL(file, projectFolder), 'utf8').split(find).length - 1
      expect([name, parts]).toEqual([name, 1])
    }
  })

  it.each(quickOnes)('%s: is found within 20 seeds', name => {
    const script = new URL('test/simulation/run-mutants.mjs', projectFolder)
    const result = spawnSync(process.execPath, [fileURLToPath(script), '--seeds', '20', '--only', name], { encoding: 'utf8' })
    expect(result.stdout).toContain('found by seed')
    expect(result.status).toBe(0)
  })
})

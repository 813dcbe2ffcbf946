import { expect, it } from 'vitest'
import {
  playApplicationFault,
  secondInstanceFailure,
} from '../../../../src-main/chaos/scenarios/application/application-faults.ts'
import { readRequestHistory } from '../../../../src-main/chaos/scenarios/verdicts/run-evidence.ts'

type Stage = Parameters<typeof playApplicationFault>[1]

/** The second instance exits at once, and a wait that this does not end is an error. */
function createStage(wasWorking: boolean): Stage {
  const history = readRequestHistory([], new Map())
  const ignore = () => undefined
  return {
    application: { isNewestRunning: false, start: ignore, startSuccessor: ignore } as unknown as Stage['application'],
    client: {} as Stage['client'],
    wasWorking,
    release: ignore,
    history: () => history,
    waitFor: async condition => condition(history) || expect.fail('it waited for an instance that has exited'),
    waitForWork: async () => false,
    waitForDuration: async () => undefined,
  }
}

it.each(['start', 'replace'] as const)('%s ends the run at once if the second instance exits', async fault => {
  await expect(playApplicationFault(fault, createStage(true))).rejects.toThrow(secondInstanceFailure)
})

it('does not skip the scenario for an application that had already stopped working', async () => {
  expect(await playApplicationFault('replace', createStage(false))).toContain('did not join')
})

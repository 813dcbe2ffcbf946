import { setImmediate } from 'node:timers/promises'
import { expect, vi } from 'vitest'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../app/workbench-in-process.ts'
import { pause } from './sim-clients.ts'
import type { SimClusterOptions } from './sim-cluster.ts'
import { simulate, type Simulated } from './simulated-cluster.ts'

export interface SimulatedWorkbench extends Simulated {
  readonly workbench: WorkbenchInProcess
  /** Like `vi.waitFor`, in virtual time: repeats the assertion until it passes, and fails with its last error. */
  readonly waitFor: (assertion: () => unknown) => Promise<void>
}

const waitTimeoutMs = 60_000
const waitIntervalMs = 200

/**
 * Like `simulate`, with a workbench that has opened the cluster. The workbench loads code and writes files for real. Time is held for
 * that, but not at once, so a call can take up to 100 virtual milliseconds more in one run than in another.
 */
export function simulateWorkbench(
  options: SimClusterOptions,
  play: (simulated: SimulatedWorkbench) => Promise<void>,
): Promise<void> {
  return simulate({ ...options, holdTime: waitForRealWork }, simulated =>
    playWithWorkbench(simulated.cluster.bootstrap, simulated.env, workbench =>
      play({ ...simulated, workbench, waitFor: assertion => waitFor(simulated.env, assertion) }),
    ),
  )
}

export async function playWithWorkbench(
  bootstrap: string,
  env: Env,
  play: (workbench: WorkbenchInProcess) => Promise<void>,
): Promise<void> {
  const startWorker = () => expect.unreachable('a worker would use the real network')
  const workbench = openWorkbenchOn(bootstrap, startWorker, env)
  try {
    await play(workbench)
  } finally {
    await workbench.close()
  }
}

export async function waitForRealWork(): Promise<void> {
  await vi.dynamicImportSettled()
  while (process.getActiveResourcesInfo().some(resource => resource.startsWith('FSReq'))) await setImmediate()
}

export async function waitFor(env: Env, assertion: () => unknown, timeoutMs = waitTimeoutMs): Promise<void> {
  const deadlineMs = env.clock.monotonicMs() + timeoutMs
  for (;;) {
    try {
      return void (await assertion())
    } catch (error) {
      if (env.clock.monotonicMs() >= deadlineMs) throw error
    }
    await pause(env, waitIntervalMs)
  }
}

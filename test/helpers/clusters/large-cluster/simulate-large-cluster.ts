import { expect } from 'vitest'
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { Env } from '../../../../broker-core/kafka/env/env.ts'
import { noDisk } from '../../fakes/no-disk.ts'
import { runInVirtualTime } from '../../simulation/simulated-cluster.ts'
import { playWithWorkbench, waitFor, waitForRealWork } from '../../simulation/simulated-workbench.ts'
import { pause } from '../../simulation/sim-clients.ts'
import type { SimClock } from '../../simulation/sim-clock.ts'
import { createSimWorld } from '../../simulation/sim-env.ts'
import type { WorkbenchInProcess } from '../../app/workbench-in-process.ts'
import { type LargeCluster, type LargeClusterOptions, startLargeCluster } from './large-cluster.ts'

export interface SimulatedLargeCluster {
  readonly cluster: LargeCluster
  /** The clock, timers and network for clients. */
  readonly env: Env
  /** The clients' clock, which can jump. */
  readonly clock: SimClock
  readonly client: KafkaClient
  readonly sleep: (delayMs: number) => Promise<void>
  /** Like `vi.waitFor`, in virtual time. The timeout is a minute by default. */
  readonly waitFor: (assertion: () => unknown, timeoutMs?: number) => Promise<void>
}

const limitMs = 3 * 3_600_000

/** Runs `play` in virtual time. It must not wait for anything real, unless `holdTime` does so too. Nothing needs to be closed. */
export async function simulateLargeCluster(
  options: LargeClusterOptions,
  play: (simulated: SimulatedLargeCluster) => Promise<void>,
  holdTime?: () => Promise<void>,
): Promise<void> {
  const world = createSimWorld(1, { delayMsMin: 0.05, delayMsMax: 0.1 })
  const { env, clock } = world.start({ name: 'clients', disk: noDisk })
  await runInVirtualTime(world, { limitMs, holdTime }, async () => {
    const cluster = await startLargeCluster(world.start({ name: 'cluster', disk: noDisk }).env, options)
    try {
      await play({
        cluster,
        env,
        clock,
        client: createClient({ bootstrap: cluster.bootstrap, clientId: 'test' }, env),
        sleep: delayMs => pause(env, delayMs),
        waitFor: (assertion, timeoutMs) => waitFor(env, assertion, timeoutMs),
      })
    } finally {
      expect(cluster.failures).toEqual([])
    }
  })
}

/** Like `simulateLargeCluster`, with a workbench that has opened the cluster. Calls that need a worker process fail. */
export function simulateLargeWorkbench(
  options: LargeClusterOptions,
  play: (simulated: SimulatedLargeCluster & { readonly workbench: WorkbenchInProcess }) => Promise<void>,
): Promise<void> {
  return simulateLargeCluster(
    options,
    simulated => playWithWorkbench(simulated.cluster.bootstrap, simulated.env, workbench => play({ ...simulated, workbench })),
    waitForRealWork,
  )
}

import { pause } from '../../../broker-core/client/cancel.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { Logger } from '../../../broker-core/kafka/env/logger.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { delayMsMax } from '../../../broker-core/kafka/env/node/timers.ts'

const tickMs = 10
/** A longer gap between two ticks counts only as this much, or as the CPU time that the process used during it. */
const gapMsMax = 25
/** The system's own timer limits a connection attempt. On loopback it is accepted or refused as soon as the process runs. */
const connectTimeoutMs = 60_000

/**
 * The real environment, except that its monotonic time stands still while a busy machine keeps the process from running. Brokers and
 * clients of one process stall together, and would otherwise wake up to elections, ended sessions and timeouts that no test has caused.
 * Time in which the process waits or works counts in full, so code that blocks its thread still misses its deadlines.
 */
export function steadyEnv(logger: Logger = { write: () => undefined }): Env {
  const env = nodeEnv({ logger })
  return {
    ...env,
    clock: { ...env.clock, monotonicMs },
    timers: { ...env.timers, after },
    network: {
      ...env.network,
      connect: (endpoint, options) => env.network.connect(endpoint, { ...options, timeoutMs: connectTimeoutMs }),
    },
  }
}

/** Waits on the clock of `steadyEnv`. During a stall, a plain `setTimeout` would end before as much time has passed for the brokers. */
export const steadyPause = (delayMs: number): Promise<void> => pause(steadyEnv().timers, delayMs)

const realMs = () => process.uptime() * 1_000

function processorMs(): number {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1_000
}

let lastTick = { steadyMs: 0, realMs: realMs(), processorMs: processorMs() }
setInterval(() => (lastTick = { steadyMs: monotonicMs(), realMs: realMs(), processorMs: processorMs() }), tickMs).unref()

function monotonicMs(): number {
  const gapMs = realMs() - lastTick.realMs
  if (gapMs <= gapMsMax) return lastTick.steadyMs + gapMs
  return lastTick.steadyMs + Math.min(gapMs, Math.max(gapMsMax, processorMs() - lastTick.processorMs))
}

const after: Timers['after'] = (delayMs, callback) => {
  const dueMs = monotonicMs() + delayMs
  let handle = setTimeout(fire, Math.min(Math.ceil(delayMs), delayMsMax))
  function fire(): void {
    const leftMs = dueMs - monotonicMs()
    if (leftMs <= 0) callback()
    else handle = setTimeout(fire, Math.min(Math.ceil(leftMs), delayMsMax))
  }
  return () => clearTimeout(handle)
}

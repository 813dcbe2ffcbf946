import type { Disk } from '../../../broker-core/kafka/env/disk.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { Logger } from '../../../broker-core/kafka/env/logger.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { nodeKeyStores } from '../../../broker-core/kafka/env/node/certificates/key-store.ts'
import { nodeDigest } from '../../../broker-core/kafka/env/node/security/digest.ts'
import { nodeTokenKeys } from '../../../broker-core/kafka/env/node/security/token-keys.ts'
import {
  createSimProcess,
  createSimTime,
  simClock,
  simTimers,
  type SimClock,
  type SimProcess,
  type SimTime,
} from './sim-clock.ts'
import { createSimNetwork, type SimNetwork, type SimNetworkOptions } from './sim-network.ts'
import { seededRandom, type SeededRandom } from './sim-random.ts'

/** A simulation with its own time, randomness and network, from one seed. */
export interface SimWorld {
  readonly seed: number
  readonly time: SimTime
  readonly network: SimNetwork
  /** For the choices of the test; processes have random sequences of their own. */
  readonly random: SeededRandom
  /** Starts a process. Processes that run at the same time must have different names. */
  start(options: SimProcessOptions): RunningProcess
}

export interface SimProcessOptions {
  readonly name: string
  /** The disk outlives the process, and can be given to the next one of that name. */
  readonly disk: Disk
  /** The offset of its wall clock in milliseconds. */
  readonly clockOffsetMs?: number
  /** The speed of its clock; 1 is exact. */
  readonly clockRate?: number
  readonly logger?: Logger
}

export interface RunningProcess {
  readonly process: SimProcess
  readonly env: Env
  readonly clock: SimClock
}

export function createSimWorld(seed: number, network?: SimNetworkOptions): SimWorld {
  const random = seededRandom(seed)
  const time = createSimTime()
  const wires = createSimNetwork(time, random.fork('network'), network)
  let started = 0
  return {
    seed,
    time,
    network: wires,
    random: random.fork('test'),
    start(options) {
      const process = createSimProcess(options.name, time)
      const rate = options.clockRate ?? 1
      const clock = simClock(time, { offsetMs: options.clockOffsetMs ?? 0, rate })
      const env: Env = {
        clock,
        timers: simTimers(time, process, rate),
        random: random.fork(`${options.name}#${started++}`),
        disk: options.disk,
        network: wires.of(process),
        compression: nodeCompression,
        crc32c,
        digest: nodeDigest,
        keyStores: nodeKeyStores,
        tokenKeys: nodeTokenKeys,
        logger: options.logger ?? { write: () => {} },
      }
      return { process, env, clock }
    },
  }
}

import type { Env } from '../env.ts'
import type { Logger, LogLevel } from '../logger.ts'
import { crc32c } from './codecs/checksum.ts'
import { nodeKeyStores } from './certificates/key-store.ts'
import { nodeClock } from './clock.ts'
import { nodeCompression, tryInBackground } from './codecs/compression.ts'
import { nodeDigest } from './security/digest.ts'
import { nodeDisk } from './disk/disk.ts'
import { nodeNetwork } from './network/network.ts'
import { nodeRandom } from './random.ts'
import { nodeTimers } from './timers.ts'
import { nodeTokenKeys } from './security/token-keys.ts'

/** The real clock, disk, network and so on, which simulations replace with fakes. Without `logger`, warnings and errors go to stderr. */
export function nodeEnv(options: Partial<Pick<Env, 'logger' | 'timers'>> = {}): Env {
  return {
    clock: nodeClock,
    timers: options.timers ?? nodeTimers,
    random: nodeRandom,
    disk: nodeDisk,
    network: nodeNetwork,
    compression: { ...nodeCompression, tryInBackground },
    crc32c,
    digest: nodeDigest,
    keyStores: nodeKeyStores,
    tokenKeys: nodeTokenKeys,
    logger: options.logger ?? nodeLogger(),
  }
}

const levelRanks: Record<LogLevel, number> = { debug: 0, info: 1, warn: 2, error: 3 }

/** One line per event to stderr: time, level, event, `name=value` pairs. Events below `levelMin` are dropped. */
function nodeLogger(levelMin: LogLevel = 'warn', write: (line: string) => void = writeToStderr): Logger {
  return {
    write(level, event, fields = {}, ignoresLevelMin = false) {
      if (!ignoresLevelMin && levelRanks[level] < levelRanks[levelMin]) return
      const pairs = Object.entries(fields)
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => ` ${name}=${quoteIfNeeded(String(value))}`)
      write(`${new Date().toISOString()} ${level} ${event}${pairs.join('')}\n`)
    },
  }
}

const quoteIfNeeded = (text: string): string => (/^[\w.:/@+-]+$/.test(text) ? text : JSON.stringify(text))

function writeToStderr(line: string): void {
  process.stderr.write(line)
}
